import { readable } from "../../../../client/conversations.ts";
import { getUsageReport } from "../../../../answers/usage/report.ts";
import { listedPrefix } from "../context-pattern.ts";
import { jsonAnswer } from "./answers.ts";
import { wrongParameter } from "./parameters.ts";
import type { Asked } from "./routes.ts";

export async function answerUsage({ query, ledger, scanCall }: Asked): Promise<Response> {
  const filterOf = (name: string): string => {
    if (query.text(name) === "") throw wrongParameter(name, "", "is empty", "give a value, or leave it out");
    return query.text(name) ?? "";
  };
  const request = {
    prefix: await listedPrefix(ledger, query.text("prefix") ?? ""),
    user: filterOf("user"),
    agent: filterOf("agent"),
    during: filterOf("during"),
    timeZone: query.text("time_zone") ?? "",
  };
  for (let pageToken = ""; ;) {
    const { report, nextPageToken } = await getUsageReport(scanCall(), { ...request, pageToken });
    if (report !== undefined) return jsonAnswer(readable(report));
    pageToken = nextPageToken;
  }
}
