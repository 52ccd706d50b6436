/**
 * The part of `import` that reads a coding agent's transcript as the hook does: packed or not, past bad lines, and with its outputs.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { badLine, TranscriptFile, unfinishedLine } from "../hook/transcript-file.ts";
import { outputFolderOf } from "../hook/transcript-paths.ts";
import type { ImportRun, InputRun } from "./import-source.ts";
import type { SourceRecord } from "./read/record.ts";
import type { Source } from "./source.ts";
import { hasRecordFlags } from "./tables/recognize-table.ts";
import { storeToolOutputs } from "./tool-outputs.ts";
import { isStoredWhole, readTranscriptHead } from "./transcript-head.ts";

type Tell = (notice: string, message: string) => Promise<void>;

/** False also if the flags or an earlier import ask for another reading. */
export async function isTranscript(
  { session, options }: InputRun,
  { realPath, unzip }: Source,
): Promise<boolean> {
  const { shape = "agent", format = "jsonl", encoding, prefix, dryRun } = options;
  const isOverruled = !["claude", "agent"].includes(shape) || format !== "jsonl" || encoding !== undefined;
  if (isOverruled || unzip !== undefined || (await readTranscriptHead(realPath)) === undefined) return false;
  if (options.shape !== undefined || !realPath.endsWith(".json")) return true;
  return !hasRecordFlags(options) && (dryRun === true || !(await isStoredWhole(session, realPath, prefix)));
}

export async function* transcriptRecords(
  { progress }: ImportRun,
  source: Source,
  tell: Tell,
): AsyncGenerator<SourceRecord, void> {
  using file = await TranscriptFile.open(source.realPath);
  const tellAt = (line: number, { name, message }: typeof badLine): Promise<void> =>
    tell(name, `${source.label}, line ${line}: ${message}`);
  let bytesLeft = source.bytes ?? 0;
  for await (const record of file.records((line) => tellAt(line, unfinishedLine))) {
    const { line, json, notice } = record;
    if (notice === badLine) await tellAt(line, badLine);
    yield notice === badLine ? { line, json } : record;
    const bytes = Math.min(json.length, bytesLeft);
    bytesLeft -= bytes;
    await progress.add(bytes);
  }
  await progress.add(bytesLeft);
}

/** Call it once the lines are stored. */
export async function importToolOutputs(
  { session, options, totals, appender }: ImportRun,
  source: Source,
  contextId: string,
  tell: Tell,
): Promise<void> {
  const folder = outputFolderOf(source.realPath);
  if (options.dryRun === true || !existsSync(folder)) return;
  const keepsSecrets = options.keepSecrets === true;
  totals.added += await storeToolOutputs({
    ...session,
    contextId,
    folder,
    keepsSecrets,
    onReplaced: (count) => appender.countReplaced(count),
    onProblem: tell,
  });
}
