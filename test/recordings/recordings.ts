/**
 * The recordings of real libraries and programs. `FORMAT/SCENARIO.NAME.jsonl.zst` has a line with the facts of the run, and then a
 * line for each entry. The output of `show` stands beside it in `SCENARIO.NAME.txt`. A NAME is that of the setup, with `.2`, `.3`
 * and so on for later releases of a sender whose spans have changed.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import type { LedgerClient } from "../../src/client/index.ts";
import { formatOf } from "../../src/readers/formats/recognise.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { type EntryLine, entryOf, lineOf } from "./entry-lines.ts";
import type { Truth } from "./truth.ts";

export interface RecordingName {
  /** The script of the run, which several libraries may follow. It has no dot. */
  readonly scenario: string;
  readonly name: string;
}

export interface RecordingFile extends RecordingName {
  /** The name without its number. */
  readonly setup: string;
  /** Without the extension. */
  readonly path: string;
}

/** A scenario may add members. */
export interface Head {
  /** The main context. Those of traces begin with `otel/`; all others differ between recordings. */
  readonly context: string;
  readonly truth?: Truth;
}

export interface StoredRecording<Extra = object> {
  readonly head: Head & Extra;
  readonly contexts: Map<string, Entry[]>;
}

const extension = ".jsonl.zst";

export const everyRecordingFile: readonly RecordingFile[] = [
  ...new Bun.Glob(`*/*${extension}`).scanSync(import.meta.dir),
]
  .map((file) => {
    const stem = file.slice(0, -extension.length);
    const [, scenario = "", name = ""] = /\/([^.]+)\.(.+)/.exec(stem) ?? [];
    return { scenario, name, setup: name.replace(/\.\d+$/, ""), path: `${import.meta.dir}/${stem}` };
  })
  .toSorted((one, other) => (`${one.scenario} ${one.name}` < `${other.scenario} ${other.name}` ? -1 : 1));

/** Without a scenario, it returns the recordings of one conversation and source: all but those of `twins`, `layouts`, `handlers`, `endings` and `releases`. */
export function recordingFiles(scenario?: string): RecordingFile[] {
  return everyRecordingFile.filter((file) =>
    scenario === undefined
      ? !["twins", "layouts", "handlers", "endings", "releases"].includes(file.scenario)
      : file.scenario === scenario,
  );
}

export function loadRecording<Extra = object>({ scenario, name }: RecordingName): StoredRecording<Extra> {
  const file = recordingFiles(scenario).find((each) => each.name === name);
  if (file === undefined) throw new Error(`there is no recording ${scenario}.${name}`);
  const [head, ...rest] = Bun.JSONL.parse(Bun.zstdDecompressSync(readFileSync(file.path + extension)));
  const groups = Map.groupBy(rest as (EntryLine & { contextId: string })[], ({ contextId }) => contextId);
  const contexts = new Map(Array.from(groups, ([contextId, lines]) => [contextId, lines.map(entryOf)]));
  return { head: head as Head & Extra, contexts };
}

export async function contextsBelow(ledger: LedgerClient, prefix: string): Promise<Map<string, Entry[]>> {
  const contexts = new Map<string, Entry[]>();
  for await (const { contextId } of ledger.list({ prefix }))
    contexts.set(contextId, await Array.fromAsync(ledger.get(contextId)));
  return contexts;
}

/** Replaces the path `home`, and the paths in stack traces, so that a recording says nothing about the machine. */
export async function saveRecording<Extra>(
  { scenario, name }: RecordingName,
  { head, contexts }: StoredRecording<Extra>,
  home?: string,
): Promise<void> {
  const lines = [...contexts].flatMap(([contextId, entries]) =>
    entries.map((entry) => ({ contextId, ...lineOf(entry) })),
  );
  let text = [head, ...lines].map((line) => `${JSON.stringify(line)}\n`).join("");
  if (home !== undefined)
    text = text.replaceAll(home, "/garden").replaceAll(home.replaceAll(/\W/g, "-"), "-garden");
  text = text.replaceAll(
    /(?<=[" (']|file:\/\/)\/[\w./-]*\/(?=site-packages|node_modules|(?:trace-)?recorders|tracers|python3)/g,
    "/app/",
  );
  const format = head.context.startsWith("otel/") ? "otel" : formatOf(contexts.get(head.context) ?? []);
  const path = `${import.meta.dir}/${format ?? "plain"}/${scenario}.${name}${extension}`;
  await Bun.write(path, Bun.zstdCompressSync(text, { level: 19 }));
}
