import { readable } from "../../../../client/conversations.ts";
import { getUsageReport } from "../../../../answers/usage/report.ts";
import { usageFilters } from "../../../../core/filters/tables.ts";
import { listedPrefix } from "../context-pattern.ts";
import { jsonAnswer } from "./answers.ts";
import { queriedFilters } from "./filter-parameters.ts";
import type { Asked } from "./route.ts";

export async function answerUsage({ query, ledger, scanCall }: Asked): Promise<Response> {
  const filters = queriedFilters(usageFilters, query);
  const request = { ...filters, prefix: await listedPrefix(ledger, filters.prefix) };
  for (let pageToken = ""; ;) {
    const { report, nextPageToken } = await getUsageReport(scanCall(), { ...request, pageToken });
    if (report !== undefined) return jsonAnswer(readable(report));
    pageToken = nextPageToken;
  }
}
