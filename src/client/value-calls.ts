/**
 * Values of any size: `put` splits what is too large for one entry, `read` joins it.
 *
 * @module
 */

import { referenceText } from "../core/causes.ts";
import { causesBytes } from "../core/check-causes.ts";
import { defined } from "../core/defined.ts";
import { entryBytes } from "../core/entry.ts";
import { quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { brokenValueTexts } from "../core/parsed-sentences.ts";
import { typeName } from "../core/readable-payload.ts";
import { refused } from "../core/reasons.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { decodeUtf8 } from "../core/utf8.ts";
import type {
  ErasedAttachment,
  EraseResponse,
  PendingNode,
  Remnant,
} from "../gen/converge/ledger/v1/erasure_pb.ts";
import type { AppendBatchResponse } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { type CauseMessage, readReference } from "./causes.ts";
import type { LedgerEntry } from "./entry.ts";
import {
  type ErasedEntries,
  type EraseOptions,
  type EraseRangeOptions,
  type ErasureCalls,
  isSequence,
} from "./erasure-calls.ts";
import { readFailure } from "./failure.ts";
import type { AppendOptions, EntryOptions, LedgerClient } from "./ledger-client.ts";
import { parseUnrounded } from "./long-numbers.ts";
import type { CallOptions } from "./call.ts";
import {
  entriesOfValue,
  joinBytes,
  type NewValue,
  type PartList,
  partListType,
  partsKeyPrefix,
  type SplitEntry,
  type SplitOptions,
  type Value,
} from "./split-value.ts";

export type Receipt = AppendBatchResponse["receipts"][number] & {
  /** The id of the entry's context. It is not enumerable, so `{ ...receipt }` does not copy it. */
  readonly context: string;
};

/** An entry that was read, or its sequence. */
export type ValueEntry = LedgerEntry | number | bigint;

/** A value that is fetched while it is read. Each method, and each loop over it, reads it from the beginning. */
export interface StoredValue extends AsyncIterable<Uint8Array> {
  bytes(): Promise<Uint8Array>;
  text(): Promise<string>;
  json<T = unknown>(): Promise<T>;
  stream(): ReadableStream<Uint8Array>;
}

export interface ErasedValue {
  /** Nodes that may still have something of it. */
  readonly pending: readonly PendingNode[];
  /** Places in the storage where its bytes can stay; set on PostgreSQL. */
  readonly remnants?: readonly Remnant[];
  /** The feedback and the long outputs of the entry, if it has any. Those with `whyStays` are not erased. */
  readonly attachments?: readonly ErasedAttachment[];
}

export interface ValueCalls {
  /** Like `append`, for a value of any size, also from a stream. The receipt is that of the entry with the key. */
  put(contextId: string, key: string, value: Value, options?: EntryOptions): Promise<Receipt>;
  /**
   * Like `appendBatch`, for any number of values of any size, with one receipt for each. What fits in one batch is stored all or
   * none. More is stored in order, so if the last value is there, all are.
   */
  putBatch(contextId: string, values: Iterable<NewValue>, options?: AppendOptions): Promise<Receipt[]>;
  /** Returns the value of an entry: its payload, or its joined parts. Makes no call for a given entry that was not split. */
  read(contextId: string, entry: ValueEntry, options?: CallOptions): StoredValue;
  /** Erases an entry together with its parts, feedback, long outputs and copies in traces. It is incomplete if one of `attachments` has `whyStays`. */
  eraseValue(contextId: string, entry: ValueEntry, options?: EraseOptions): Promise<ErasedValue>;
}

type Calls = Pick<LedgerClient, "get" | "last" | "erase">;
type PutCalls = Pick<LedgerClient, "appendBatch" | "why">;

export function valueCalls(ledger: Calls & PutCalls): ValueCalls & Pick<ErasureCalls, "erase"> {
  return {
    async erase(contextId, entries, options = {}) {
      const ranges = isSequence(entries)
        ? await rangesOfSequence(ledger, contextId, BigInt(entries), defined({ signal: options.signal }))
        : [entries];
      return await eraseRanges(ledger, contextId, ranges, options);
    },
    async put(contextId, key, payload, { metadata, idempotencyKey, ...options } = {}) {
      if (payload === undefined)
        throw new TypeError("undefined is no value: give text, bytes, JSON or a stream");
      const value = { key, payload, ...defined({ metadata, idempotencyKey }) };
      const [receipt] = await putBatch(ledger, contextId, [value], options);
      if (receipt === undefined) throw new Error("the answer has no receipt");
      return receipt;
    },
    putBatch: (contextId, values, options = {}) => putBatch(ledger, contextId, values, options),
    read: (contextId, entry, options = {}) => storedValue(() => piecesOf(ledger, contextId, entry, options)),
    eraseValue: (contextId, entry, options = {}) => eraseValue(ledger, contextId, entry, options),
  };
}

async function putBatch(
  ledger: PutCalls,
  contextId: string,
  values: Iterable<NewValue>,
  { causes, ...options }: AppendOptions,
): Promise<Receipt[]> {
  const splitting: SplitOptions = { causes, checkCauses: (named) => requireStored(ledger, named, options) };
  const receipts: Receipt[] = [];
  const batch: SplitEntry[] = [];
  /** Where in the batch the last entry of each value is. */
  const ends = new Set<number>();
  let batchBytes = 0;
  let batchCauses = 0;
  const send = async (): Promise<void> => {
    const answer = await ledger.appendBatch(contextId, batch.splice(0), options);
    receipts.push(...answer.receipts.filter((_, at) => ends.has(at)));
    ends.clear();
    batchBytes = 0;
    batchCauses = 0;
  };
  /** Returns false if the batch is full. */
  const add = (entry: SplitEntry): boolean => {
    const bytes = bytesOf(entry);
    const causeCount = entry.causes?.length ?? 0;
    const isFull =
      batch.length === limits.batchEntriesMax ||
      batchBytes + bytes > limits.batchBytesMax ||
      batchCauses + causeCount > limits.batchCausesMax;
    if (isFull && batch.length > 0) return false;
    batch.push(entry);
    batchBytes += bytes;
    batchCauses += causeCount;
    return true;
  };
  for (const value of values) {
    const entries = entriesOfValue(value, splitting);
    if (Symbol.asyncIterator in entries) for await (const entry of entries) while (!add(entry)) await send();
    else while (!add(entries)) await send();
    ends.add(batch.length - 1);
  }
  if (batch.length > 0) await send();
  return receipts;
}

/** The server would refuse the causes of a split value only after all its parts are stored. */
async function requireStored(
  ledger: PutCalls,
  causes: readonly CauseMessage[],
  { signal }: CallOptions,
): Promise<void> {
  for (const cause of causes)
    await ledger.why(cause, { limit: 1, signal }).catch((error: unknown) => {
      if (!["NOT_FOUND", "PERMISSION_DENIED"].includes(readFailure(error).code)) throw error;
      const value = referenceText(readReference(cause, "the cause"));
      const text = `the cause ${quote(value)} does not exist, or the caller may not read it`;
      throw refused("CAUSE_UNKNOWN", text, { field: "causes", value });
    });
}

function bytesOf({ key, payload, metadata, causes }: SplitEntry): number {
  const named = causes?.map((cause) => readReference(cause, "the cause"));
  return entryBytes({ key, payload, metadata: Object.entries(metadata) }) + causesBytes(named);
}

async function* piecesOf(
  ledger: Calls,
  contextId: string,
  given: ValueEntry,
  options: CallOptions,
): AsyncGenerator<Uint8Array, void> {
  const entry = await entryOf(ledger, contextId, given, options);
  const name = `${entry.sequence} of ${quote(contextId)}`;
  if (entry.erased !== undefined) throw new Error(`entry ${name} was erased`);
  const list = partListOf(entry);
  if (list === undefined) return yield entry.payload;
  let [parts, bytes] = [0, 0];
  for await (const part of ledger.get(contextId, { ...options, ...rangeOfParts(entry, list) })) {
    if (part.metadata["part"] !== String(parts + 1) || parts === list.parts) break;
    parts += 1;
    bytes += part.payload.length;
    yield part.payload;
  }
  if (parts < list.parts) throw new Error(brokenValueTexts.missingPart(name, parts + 1, list.parts));
  if (bytes !== list.bytes) throw new Error(brokenValueTexts.wrongSize(name, bytes, list.bytes));
}

/** The attachments go first, and then the parts: after a failure the entry still leads to those that are left. */
async function eraseValue(
  ledger: Calls,
  contextId: string,
  given: ValueEntry,
  options: EraseOptions,
): Promise<ErasedValue> {
  const how = defined({ signal: options.signal });
  const entry = await entryOf(ledger, contextId, given, how);
  const ranges = await rangesOfValue(ledger, contextId, entry, how);
  const { pending, remnants, attachments } = await eraseRanges(ledger, contextId, ranges, {
    ...options,
    attachmentsOf: entry.sequence,
  });
  return {
    pending,
    ...(remnants.length > 0 && { remnants }),
    ...(attachments.length > 0 && { attachments }),
  };
}

/** Returns the answer for the last range, with the pending nodes and the attachments of all. */
async function eraseRanges(
  ledger: Calls,
  contextId: string,
  ranges: readonly ErasedEntries[],
  { attachmentsOf, ...options }: EraseRangeOptions,
): Promise<EraseResponse> {
  const answers: EraseResponse[] = [];
  for (const [at, range] of ranges.entries())
    answers.push(await ledger.erase(contextId, range, { ...options, ...(at === 0 && { attachmentsOf }) }));
  return answers.reduce((earlier, answer) => ({
    ...answer,
    pending: [...earlier.pending, ...answer.pending],
    attachments: [...earlier.attachments, ...answer.attachments],
  }));
}

/** Like `rangesOfValue`. An entry that cannot be read goes alone, and `onDamage` gets the reason if it is damaged. */
export async function rangesOfSequence(
  ledger: Calls,
  contextId: string,
  sequence: bigint,
  how: CallOptions,
  onDamage?: (reason: string) => Promise<void>,
): Promise<{ from: bigint; to: bigint }[]> {
  try {
    const [entry] = await ledger.last(contextId, { ...how, before: sequence + 1n, limit: 1 });
    // An entry that only poses as a split value has no parts.
    if (entry?.sequence === sequence && unlessThrown(() => partListOf(entry)) !== undefined)
      return await rangesOfValue(ledger, contextId, entry, how);
  } catch (error) {
    // What is damaged can be erased. For a caller who may not read, the server looks for parts.
    const { code, message } = readFailure(error);
    if (code !== "PERMISSION_DENIED" && code !== "DATA_LOSS") throw error;
    if (code === "DATA_LOSS") await onDamage?.(message);
  }
  return [{ from: sequence, to: sequence }];
}

/** Returns the sequences of an entry and its parts, in order and with both ends inclusive. */
async function rangesOfValue(
  ledger: Calls,
  contextId: string,
  entry: LedgerEntry,
  how: CallOptions,
): Promise<{ from: bigint; to: bigint }[]> {
  const list = partListOf(entry);
  const ranges: { from: bigint; to: bigint }[] = [];
  const add = ({ sequence }: LedgerEntry): void => {
    const last = ranges.at(-1);
    if (last?.to === sequence - 1n) last.to = sequence;
    else ranges.push({ from: sequence, to: sequence });
  };
  if (list !== undefined)
    for await (const part of ledger.get(contextId, { ...how, ...rangeOfParts(entry, list) })) add(part);
  add(entry);
  return ranges;
}

function rangeOfParts({ sequence }: LedgerEntry, list: PartList): { key: string; before: bigint } {
  return { key: list.partsKey, before: sequence };
}

async function entryOf(
  ledger: Calls,
  contextId: string,
  given: ValueEntry,
  options: CallOptions,
): Promise<LedgerEntry> {
  if (typeof given === "object" && given?.payload instanceof Uint8Array) return given;
  if (typeof given === "object" || !Number.isSafeInteger(Number(given)) || given < 1)
    throw new TypeError("give an entry that was read, or a sequence from 1 on");
  const sequence = BigInt(given);
  for await (const entry of ledger.get(contextId, { ...options, after: sequence - 1n, limit: 1 }))
    if (entry.sequence === sequence) return entry;
  throw new RangeError(`${quote(contextId)} has no entry ${sequence}`);
}

/** Returns what an entry says about the parts of its value, or undefined if its payload is the value. */
export function partListOf(entry: LedgerEntry): PartList | undefined {
  if (entry.metadata[typeName] !== partListType) return undefined;
  const { bytes, parts, partsKey, type } = entry.json<Partial<PartList> | null>() ?? {};
  // With any other key, `eraseValue` would erase entries that are no parts.
  const namesParts = typeof partsKey === "string" && partsKey.startsWith(partsKeyPrefix);
  if (!namesParts || typeof bytes !== "number" || typeof parts !== "number")
    throw new TypeError(brokenValueTexts.noParts(entry.sequence, partListType));
  return { bytes, parts, partsKey, type };
}

function storedValue(open: () => AsyncGenerator<Uint8Array, void>): StoredValue {
  const bytes = async (): Promise<Uint8Array> => {
    const pieces: Uint8Array[] = [];
    for await (const piece of open()) pieces.push(piece);
    return (pieces.length === 1 ? pieces[0] : undefined) ?? joinBytes(pieces);
  };
  const text = async (): Promise<string> => decodeUtf8(await bytes());
  return {
    [Symbol.asyncIterator]: open,
    bytes,
    text,
    json: async <T>() => parseUnrounded(await text()) as T,
    stream() {
      const pieces = open();
      return new ReadableStream<Uint8Array>({
        async pull(controller) {
          const next = await pieces.next();
          if (next.done) controller.close();
          else controller.enqueue(next.value);
        },
        async cancel() {
          await pieces.return();
        },
      });
    },
  };
}
