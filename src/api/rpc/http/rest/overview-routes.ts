/**
 * Summaries whose cost is bounded however large the ledger is. The console shows them.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { checkContextId } from "../../../../core/validate.ts";
import { HitReader } from "../../../../answers/search/hit-reader.ts";
import { listFolders } from "../../../../answers/search/overview/folders.ts";
import { previewOf } from "../../../../answers/search/overview/preview.ts";
import { findInstallation } from "../../../../system/installation.ts";
import { answersJson, jsonAnswer } from "./answers.ts";
import { prefixParameter, type QueryParameter, upTo, wrongParameter } from "./parameters.ts";
import type { Asked, Route } from "./route.ts";

/** The end of the year 9999. */
const timeMsMax = 253_402_300_799_999;

const activityParameters: readonly QueryParameter[] = [
  prefixParameter,
  {
    name: "from_ms",
    schema: { type: "integer", minimum: 0, maximum: timeMsMax },
    guesses: ["since", "from"],
    description: "the start of the first period, in milliseconds since 1970",
  },
  { name: "step_ms", schema: upTo(timeMsMax), description: "the length of a period" },
  { name: "steps", schema: upTo(limits.histogramStepsMax), description: "the number of periods" },
];

export const overviewRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/overview/activity",
    operation: "Search",
    hasNoContents: true,
    name: "countActivity",
    summary: "Count entries by period, from the search index",
    parameters: activityParameters,
    answers: answersJson("Activity", "A count for each period."),
    answer: answerActivity,
  },
  {
    method: "GET",
    template: "/v1/overview/folders",
    operation: "ListContexts",
    name: "listFolders",
    summary: "List the folders directly below a prefix, with counts",
    parameters: [prefixParameter],
    answers: answersJson("Folders", "Up to 50 folders."),
    answer: answerFolders,
  },
  {
    method: "GET",
    template: "/v1/overview/preview",
    operation: "Get",
    name: "previewContext",
    summary: "Get one line of the newest text in a context",
    parameters: [{ name: "context", description: "the id of the context" }],
    answers: answersJson("Preview", "Decoded text, or a key."),
    answer: answerPreview,
  },
  {
    method: "GET",
    template: "/v1/overview/installation",
    operation: "Get",
    hasNoContents: true,
    name: "describeInstallation",
    summary: "Get the paths of this program and of its Python client; needs operate",
    parameters: [],
    answers: answersJson("Installation", "Paths on the server's machine."),
    answer: async ({ ownCommand = ["converge-ledger"] }) => jsonAnswer(await findInstallation(ownCommand)),
  },
];

async function answerActivity({ query, searcher, pass, request }: Asked): Promise<Response> {
  const required = (name: string): number => {
    const value = query.number(name);
    if (value === undefined) throw wrongParameter(name, "", "is missing", "give from_ms, step_ms and steps");
    return value;
  };
  const periods = { fromMs: required("from_ms"), stepMs: required("step_ms"), steps: required("steps") };
  return jsonAnswer(await searcher.histogram(pass, query.text("prefix") ?? "", periods, request.signal));
}

async function answerFolders({ query, ledger, scans, holder, request }: Asked): Promise<Response> {
  using slot = scans.open(holder, request.signal);
  return jsonAnswer(await listFolders(ledger, query.text("prefix") ?? "", () => slot.pause()));
}

async function answerPreview({ query, ledger, answers, holder, request }: Asked): Promise<Response> {
  const contextId = query.text("context") ?? "";
  if (contextId === "") throw wrongParameter("context", "", "is missing", "give the id of a context");
  checkContextId(contextId);
  await ledger.turns.next(holder);
  using account = answers.open();
  const reader = new HitReader(ledger, account.add, request.signal);
  return jsonAnswer({ text: await previewOf(reader, contextId), gaps: [...reader.gaps] });
}
