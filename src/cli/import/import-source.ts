/**
 * Imports one file, or standard input.
 *
 * @module
 */

import { readFailure } from "../../client/failure.ts";
import { asError, quote } from "../../core/errors.ts";
import { EncodingError } from "../../system/decode-text.ts";
import type { ImportOptions } from "./grammar.ts";
import { InputError } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Progress } from "../progress.ts";
import { isCallError, type Session } from "../session.ts";
import { escapeText } from "../text.ts";
import { BatchSender, type FailedBatch } from "./batch-sender.ts";
import type { CheckedSources } from "./check/check-sources.ts";
import { type Input, inputOf } from "./check/claims.ts";
import { CollisionError } from "./check/target-check.ts";
import type { ContextIndexes } from "./context-index.ts";
import { earlierFolders } from "./earlier-folders.ts";
import type { ErasureFinder } from "./erased/erasure-finder.ts";
import { requireKnownProject } from "./excluded-projects.ts";
import { hasEntries } from "./is-stored.ts";
import { unpackedPath } from "./read/gzip-file.ts";
import { peek } from "./read/peek.ts";
import { readRecords } from "./read/read-records.ts";
import { LineError, type SourceRecord } from "./read/record.ts";
import { readEntries } from "./read-entries.ts";
import { RecordWriter } from "./record-writer.ts";
import {
  chatListNameOf,
  chatsPrefix,
  isConversation,
  isExportedChat,
} from "../../readers/formats/plain/import.ts";
import { openWebUiChatOf } from "../../readers/formats/plain/open-webui-import.ts";
import { Fields } from "../../readers/formats/record-fields.ts";
import { type EarlierImports, type Recognized, recognize } from "./shapes/recognize.ts";
import type { ImportReport } from "./report.ts";
import type { RedactingAppender } from "./secrets/redacting-appender.ts";
import { bytesOf, encodingRefusal, type Source } from "./source.ts";
import { checkEarlierTitle, hasPlainExport, staysPlain } from "./stays-plain.ts";
import { hasChatFlags } from "./tables/layout.ts";
import { recognizeTable } from "./tables/recognize-table.ts";
import { importToolOutputs, isTranscript, transcriptRecords } from "./transcript-source.ts";
import { importTelemetry, type Telemetry } from "./telemetry/import-telemetry.ts";
import { recognizeTelemetry } from "./telemetry/recognize-telemetry.ts";
import { isTelemetryShape } from "./telemetry/requests.ts";

/** How far an input is read for a first chat that has messages. */
const emptyChatsLengthMax = 1024 * 1024;

/** Of all sources of one command. */
export interface Totals {
  added: number;
  present: number;
  readonly contexts: Set<string>;
}

/** What it takes to read the inputs. */
export interface InputRun {
  readonly session: Session;
  readonly options: ImportOptions;
  readonly progress: Progress;
  /** True to tell nothing, because the inputs will be read again. */
  readonly isQuiet?: boolean;
}

export interface ImportRun extends InputRun, CheckedSources {
  readonly totals: Totals;
  readonly report: ImportReport;
  readonly indexes: ContextIndexes;
  readonly erasures: ErasureFinder;
  readonly appender: RedactingAppender;
}

/** Adds to the totals also if it fails. */
export async function importSource(run: ImportRun, source: Source): Promise<void> {
  const { session, totals } = run;
  const isFile = source.realPath !== "" && source.unzip === undefined;
  const input = run.inputs.get(source);
  const countOf = (contextId: string): number | undefined =>
    input && run.check.claims.find(input, contextId)?.entries;
  const writer = new RecordWriter(run.appender, run.indexes, {
    findErasures: isFile ? (contextId) => run.erasures.find(contextId, source.realPath) : undefined,
    countOf,
    merges: run.options.merge,
  });
  let arriving: Input | undefined;
  const write: RecordWriter["write"] = async (contextId, entries, signal) => {
    if (arriving !== undefined) await run.check.checkBatch(arriving, contextId, entries);
    return run.options.dryRun === true ? entries.length : await writer.write(contextId, entries, signal);
  };
  // A pipe may stay silent for long, and the failure must not wait for its next line.
  const sender = new BatchSender({ write, countOf }, session.signal, () => session.io.stdin.close());
  const onFirst = (first: Input): void => {
    if (run.unchecked.has(source) && first.isChat) arriving = first;
  };
  const readFault = await queueEntries(run, source, sender, onFirst).then(() => undefined, asError);
  await sender.drain();
  totals.added += sender.added;
  totals.present += sender.present;
  session.signal.throwIfAborted();
  for (const [notice, message] of writer.notices) await tell(run, notice, `${source.label}: ${message}`);
  if (sender.failure !== undefined) throw await explainFailure(run, source, sender.failure);
  for (const contextId of writer.transcripts)
    await importToolOutputs(run, source, contextId, (notice, message) => tell(run, notice, message));
  if (readFault !== undefined) throw explainReadFault(source, readFault);
}

/** Returns the error that names the input, and the line if that is known. */
export function explainReadFault(source: Source, fault: unknown): unknown {
  if (fault instanceof EncodingError) return encodingRefusal(source, fault);
  if (fault instanceof LineError)
    return new Error(`${source.label}, line ${fault.line}: ${fault.message}`, { cause: fault });
  return fault instanceof InputError || isCallError(fault) ? fault : new InputError(source.path, fault);
}

/** `onFirst` is called before the first entry. */
async function queueEntries(
  run: ImportRun,
  source: Source,
  sender: BatchSender,
  onFirst: (input: Input) => void,
): Promise<void> {
  const { totals } = run;
  const recognized = await recognizeWithTables(run, source, await recordsOf(run, source));
  if (recognized === undefined) return await tell(run, "empty", `${source.label} has no records`);
  const told = new Set<string>();
  const tellOnce = async (notice: string, line: number, message: string): Promise<void> => {
    if (told.has(notice)) return;
    told.add(notice);
    await tell(run, notice, `${source.label}, line ${line}: ${message}`);
  };
  if ("telemetryShape" in recognized) return await importTelemetry(run, recognized, tellOnce);
  let isFirst = true;
  await readEntries(run, recognized, {
    tellOnce,
    dateOrder: run.dateOrders.get(source),
    isArriving: source.mayNeverEnd === true,
    isDone: () => sender.failure !== undefined,
    async take(entry, draft, line) {
      if (isFirst) onFirst(inputOf(source, recognized.sourceId, draft, entry));
      isFirst = false;
      run.report.addEntry(entry, draft, source.label, line);
      if (!totals.contexts.has(entry.contextId)) totals.contexts.add(Buffer.from(entry.contextId).toString());
      await sender.push({ entry, line });
    },
  });
}

/** For a source that is no transcript, and that may not be read to its end. `recognized` is undefined if it has no records. */
export async function withRecognized<Result>(
  run: InputRun,
  source: Source,
  use: (recognized: Recognized | Telemetry | undefined) => Promise<Result>,
): Promise<Result> {
  await using bytes = countedBytes(run, source);
  return await use(await recognizeWithTables(run, source, plainRecordsOf(run, source, bytes)));
}

async function recordsOf(run: ImportRun, source: Source): Promise<AsyncIterable<SourceRecord>> {
  if (await isTranscript(run, source))
    return transcriptRecords(run, source, (notice, message) => tell(run, notice, message));
  return plainRecordsOf(run, source, countedBytes(run, source));
}

function plainRecordsOf(
  run: InputRun,
  source: Source,
  bytes: AsyncIterable<Uint8Array>,
): AsyncIterable<SourceRecord> {
  return readRecords(bytes, unpackedPath(source), run.options);
}

async function recognizeWithTables(
  run: InputRun,
  source: Source,
  input: AsyncIterable<SourceRecord>,
): Promise<Recognized | Telemetry | undefined> {
  const { session, options } = run;
  const {
    head: [first],
    all,
  } = await peek(input, () => true);
  const usual = await recognizeWithChats(run, source, all);
  if (first === undefined || usual === undefined) return undefined;
  await checkEarlierTitle(run, source, first);
  // The erased lines of a transcript are looked up through its file and its neighbours.
  if (source.unzip !== undefined && ["claude", "agent"].includes(usual.name))
    throw new Error("a coding agent's transcript must be unpacked first, with gunzip");
  if (usual.isTranscript === true) await requireKnownProject(session, source);
  const tellOwn = (notice: string, message: string): Promise<void> => tell(run, notice, message);
  const telemetry =
    usual.name === "records"
      ? await recognizeTelemetry({ ...run, tell: tellOwn }, source, usual, first.json)
      : undefined;
  if (telemetry !== undefined) return telemetry;
  if (usual.name === "messages" || (usual.name === "records" && options.shape === undefined))
    return await recognizeTable({ session, options, source, tell: tellOwn }, usual);
  if (hasChatFlags(options))
    throw new Error(
      `it has the shape ${usual.name}, and the flags for columns and roles are for the shape messages`,
    );
  return usual;
}

function isOpenWebUiChat(json: string): boolean {
  return openWebUiChatOf(new Fields(json)) !== undefined;
}

/** Version 0.3.0 stored each chat of ChatGPT or ShareGPT, and each line of Codex or Gemini CLI, as a plain record. */
async function recognizeWithChats(
  run: InputRun,
  source: Source,
  input: AsyncIterable<SourceRecord>,
): Promise<Recognized | undefined> {
  const { session, options } = run;
  const earlier: EarlierImports = {
    findFolders: async () =>
      options.dryRun === true ? new Map() : await earlierFolders(session, options.prefix ?? chatsPrefix),
    hasContext: async (prefix, context) =>
      options.dryRun !== true && (await hasEntries(session, (options.prefix ?? prefix) + context)),
  };
  const usual = await recognize(
    input,
    source,
    isTelemetryShape(options.shape) ? "records" : options.shape,
    earlier,
  );
  if (usual === undefined || options.shape !== undefined) return usual;
  if (usual.formerShape !== undefined)
    return (await staysPlain(run, source, usual)) ? { ...usual, shape: usual.formerShape } : usual;
  let length = 0;
  const { head, all } = await peek(
    usual.records,
    ({ json }) => (length += json.length) > emptyChatsLengthMax || isExportedChat(json) !== undefined,
  );
  const [first = "", last = ""] = [head[0]?.json, head.at(-1)?.json];
  if (isConversation(first)) return { ...usual, records: all };
  const [isChat, listName] = [isExportedChat(last) === true, chatListNameOf(first)];
  const wasPlain = isOpenWebUiChat(last) && (await hasPlainExport(run, source, isOpenWebUiChat));
  if (isChat && !wasPlain && !(await staysPlain(run, source, usual)))
    return await recognize(all, source, "conversations", earlier);
  const notice = isChat
    ? "each chat is one entry, because of the flags or an earlier import; for an entry per message give --shape conversations"
    : `the chats in the field ${quote(listName ?? "")} are stored in one entry; for an entry per message import that list alone`;
  if (isChat || listName !== undefined) await tell(run, "whole-chats", `${source.label}: ${notice}`);
  return { ...usual, records: all };
}

export async function* countedBytes(
  { session, progress }: InputRun,
  source: Source,
): AsyncGenerator<Uint8Array, void> {
  for await (const bytes of bytesOf(session.io, source)) {
    await progress.add(bytes.length);
    yield bytes;
  }
}

async function explainFailure(
  run: ImportRun,
  source: Source,
  { batch, error }: FailedBatch,
): Promise<unknown> {
  if (error instanceof CollisionError) return error;
  const failure = isCallError(error) ? readFailure(error) : undefined;
  const refusedKey = failure?.value?.replace(/#\d+$/, "");
  const refused = batch.find(({ entry }) => entry.idempotencyKey === refusedKey) ?? batch[0];
  const place = `${source.label}, line ${refused?.line}`;
  const context = quote(refused?.entry.contextId ?? "");
  if (failure?.reason === "IDEMPOTENCY_KEY_REUSED")
    return new Error(
      `${place}: an earlier import of an input with this name and beginning stored another entry at this place in ${context}. ` +
        "Restore the record and the flags, or import all of the input as a new one with --source NAME",
    );
  await tell(
    run,
    "batch-refused",
    `${place}: the batch for ${context} that begins here was not acknowledged`,
  );
  return error;
}

export async function tell(
  { session, progress, isQuiet }: InputRun,
  notice: string,
  message: string,
): Promise<void> {
  if (isQuiet === true) return;
  await progress.clear();
  await notify(session, notice, escapeText(message));
}
