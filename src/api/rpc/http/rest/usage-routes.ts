/**
 * `GET /v1/usage`.
 *
 * @module
 */

import { usageFilters } from "../../../../core/filters/tables.ts";
import { answersJson } from "./answers.ts";
import { filterParameters } from "./filter-parameters.ts";
import type { Route } from "./route.ts";

export const usageRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/usage",
    operation: "GetUsageReport",
    runsLong: true,
    name: "getUsageReport",
    summary: "Report the failures, cost and durations of conversations",
    description: "Unknown figures are left out. A cost is the reported one, else an estimate.",
    parameters: filterParameters(usageFilters),
    answers: answersJson("UsageReport", "The whole report."),
    answer: async (asked) => await (await import("./usage-answer.ts")).answerUsage(asked),
  },
];
