/**
 * The tables of docs/reference/libraries.md, from the truth of the recordings. test/recordings/truth.test.ts checks that each is read so.
 *
 * @module
 */

import { loadRecording, recordingFiles } from "../../test/recordings/recordings.ts";
import { type Facts, toldFacts, type Truth } from "../../test/recordings/truth.ts";
import { sendersTable } from "./listed-senders.ts";
import { code, literal, table } from "./markdown.ts";

const factLabels: Readonly<Record<keyof Facts, string>> = {
  questions: "messages",
  answers: "messages",
  user: "user",
  modelCalls: "calls",
  toolCalls: "tools",
  toolFailures: "failures",
  failures: "failures",
  tokens: "tokens",
  cached: "cache reads",
  cacheWritten: "cache writes",
  reasoning: "reasoning",
};

export function libraryTables(): Record<string, string> {
  const recordings = recordingFiles().flatMap((file) => {
    const { context, truth } = loadRecording(file).head;
    return truth === undefined ? [] : { truth, isTraced: context.startsWith("otel/") };
  });
  const truths = recordings
    .map(({ truth, isTraced }) => (isTraced ? { ...truth, library: `${truth.library} (traces)` } : truth))
    .toSorted((one, other) => one.library.localeCompare(other.library, "en"));
  // Releases of one library differ in what they yield and lack.
  const byRelease = Map.groupBy(truths, ({ library, versions }) => JSON.stringify([library, versions]));
  const rows = Array.from(byRelease.values(), cellsOf);
  return {
    senders: sendersTable(recordings.flatMap(({ truth, isTraced }) => (isTraced ? truth.library : []))),
    libraries: table(["library", "versions", "recorded with", "yields", "lacks"], rows),
  };
}

/** A run without failures or cached tokens does not show that they are read. */
function hasOccurred(fact: Facts[keyof Facts]): boolean {
  return [fact].flat().some(Boolean);
}

function cellsOf(truths: readonly Truth[]): string[] {
  const versions = truths
    .flatMap((truth) => Object.entries(truth.versions))
    .map(([name, version]) => `${code(name)} ${version}`);
  const shapes = truths.flatMap((truth) => truth.shapes);
  const runs = truths.map((truth) => toldFacts(truth, truth.untold));
  const labels = Object.entries(factLabels)
    .filter(([name]) => runs.some((facts) => hasOccurred(facts[name as keyof Facts])))
    .map(([, label]) => label);
  const names = truths.map(({ library }) => library);
  return [
    listOf(names),
    listOf(versions),
    listOf(shapes),
    listOf(labels),
    literal(listOf(truths.flatMap(gapsOf), " ")),
  ];
}

function gapsOf({ untold = {}, modelCalls }: Truth): string[] {
  return [...Object.values(untold), ...modelCalls.flatMap((call) => call.untold ?? [])];
}

function listOf(items: readonly string[], separator = ", "): string {
  return [...new Set(items)].join(separator);
}
