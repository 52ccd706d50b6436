/**
 * The tables of docs/reference/libraries.md, from the truth of the recordings. test/recordings/truth.test.ts checks that each is read so.
 *
 * @module
 */

import { loadRecording, recordingFiles } from "../../test/recordings/recordings.ts";
import type { Facts, Truth } from "../../test/recordings/truth.ts";
import { sendersTable } from "./listed-senders.ts";
import { code, table } from "./markdown.ts";

const factLabels: Readonly<Record<keyof Facts, string>> = {
  questions: "messages",
  answers: "messages",
  user: "user",
  modelCalls: "calls",
  toolCalls: "tools",
  toolFailures: "tool failures",
  failures: "failures",
  tokens: "tokens",
  cached: "cache reads",
  cacheWritten: "cache writes",
  reasoning: "reasoning tokens",
};

export function libraryTables(): Record<string, string> {
  const recordings = recordingFiles()
    .flatMap((file) => {
      const { context, truth } = loadRecording(file).head;
      return truth === undefined ? [] : { truth, isTraced: context.startsWith("otel/") };
    })
    .toSorted((one, other) => one.truth.library.localeCompare(other.truth.library, "en"));
  const traced = recordings.flatMap(({ truth, isTraced }) => (isTraced ? truth : []));
  const stored = recordings.flatMap(({ truth, isTraced }) => (isTraced ? [] : truth));
  return {
    senders: sendersTable(traced.map(({ library }) => library)),
    traces: libraryTable(traced),
    stores: libraryTable(stored),
  };
}

function libraryTable(truths: readonly Truth[]): string {
  const setups = Map.groupBy(truths, ({ library }) => library);
  const rows = Array.from(setups, ([setup, runs]) => [setup, newestVersionsOf(runs), gapsOf(runs)]);
  return table(["set-up", "newest tested versions", "incomplete"], rows);
}

function newestVersionsOf(truths: readonly Truth[]): string {
  const versions = truths.flatMap((truth) => Object.entries(truth.versions));
  const packages = Map.groupBy(versions, ([name]) => name);
  return Array.from(packages, ([name, tested]) => {
    const [newest = ""] = tested
      .map(([, version]) => version)
      .toSorted((one, other) => other.localeCompare(one, "en", { numeric: true }));
    return `${code(name)} ${newest}`;
  }).join(", ");
}

function gapsOf(truths: readonly Truth[]): string {
  const labels = truths.flatMap(({ untold = {}, modelCalls }) => [
    ...Object.keys(untold).map((name) => factLabels[name as keyof Facts]),
    ...(modelCalls.some((call) => call.untold !== undefined) ? [factLabels.modelCalls] : []),
  ]);
  return [...new Set(labels)].join(", ");
}
