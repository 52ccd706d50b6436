/**
 * One chat through each framework, as scripts/record-conversations.ts writes it: a line with the model's log, then a line for
 * each entry of each context below the adapter's prefix.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import type { LedgerClient } from "../../src/client/index.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { type EntryLine, entryOf, lineOf, writeLines } from "../console/recording.ts";

export interface LoggedCall {
  readonly id: string;
  readonly model: string;
  readonly text: string;
  readonly calls: readonly { readonly id: string; readonly name: string; readonly fails: boolean }[];
  /** Includes `cached`. */
  readonly input: number;
  readonly cached: number;
  readonly output: number;
}

export interface ChatReport {
  /** Also the name of its model. The adapter's prefix is `NAME/`. */
  readonly name: string;
  /** The main context. */
  readonly context: string;
  readonly prompts: readonly string[];
}

export interface RecordedChat extends ChatReport {
  readonly log: readonly LoggedCall[];
  readonly contexts: Map<string, Entry[]>;
}

const folder = `${import.meta.dir}/recordings`;

export const chatNames: readonly string[] = readdirSync(folder)
  .map((file) => file.replace(/\.jsonl$/, ""))
  .toSorted();

export async function writeChat(
  report: ChatReport,
  log: readonly LoggedCall[],
  ledger: LedgerClient,
  home: string,
): Promise<void> {
  const lines: object[] = [{ ...report, log: log.filter(({ model }) => model === report.name) }];
  for await (const { contextId } of ledger.list({ prefix: `${report.name}/` }))
    for await (const entry of ledger.get(contextId)) lines.push({ contextId, ...lineOf(entry) });
  await writeLines(`${folder}/${report.name}.jsonl`, lines, home);
}

export function readChat(name: string): RecordedChat {
  const [head = "", ...rest] = readFileSync(`${folder}/${name}.jsonl`, "utf8").trimEnd().split("\n");
  const lines = rest.map((line) => JSON.parse(line) as EntryLine & { readonly contextId: string });
  const groups = [...Map.groupBy(lines, ({ contextId }) => contextId)];
  const contexts = new Map(groups.map(([contextId, own]) => [contextId, own.map(entryOf)]));
  return { ...(JSON.parse(head) as Omit<RecordedChat, "contexts">), contexts };
}
