/**
 * `GET /v1/usage`.
 *
 * @module
 */

import { periodForms } from "../../../../core/period.ts";
import { answersJson } from "./answers.ts";
import type { Route } from "./routes.ts";

export const usageRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/usage",
    operation: "GetUsageReport",
    runsLong: true,
    name: "getUsageReport",
    summary: "Report the failures, cost and durations of conversations",
    description: "Unknown figures are left out. A cost is the reported one, else an estimate.",
    parameters: [
      {
        name: "during",
        guesses: ["period", "since", "until"],
        description: `${periodForms}; all time by default`,
      },
      {
        name: "time_zone",
        guesses: ["tz", "timezone", "zone"],
        description: "of during and the days, such as Europe/Berlin; UTC by default",
      },
      { name: "prefix", description: "only contexts whose ids begin with this" },
      { name: "user", guesses: ["user_id", "userId"], description: "only the conversations of this user" },
      { name: "agent", description: "only the conversations of this application or agent" },
    ],
    answers: answersJson("UsageReport", "The whole report."),
    answer: async (asked) => await (await import("./usage-answer.ts")).answerUsage(asked),
  },
];
