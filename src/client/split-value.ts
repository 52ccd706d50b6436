/**
 * How a value that is too large for one entry is stored: its parts under a key of their own, then one entry with the caller's key
 * that names them. Readers of that key therefore see the whole value or nothing.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { joinBytes } from "../core/join-bytes.ts";
import { limits } from "../core/limits.ts";
import { typeName } from "../core/readable-payload.ts";
import { encodeUtf8, utf8Length } from "../core/utf8.ts";
import { checkAppend } from "../core/validate.ts";
import type { CauseMessage, EntryReference } from "./causes.ts";
import { type Payload, payloadOf } from "./entry.ts";
import { type EntryMessage, entryMessage, type NewEntry } from "./new-entry.ts";
import { randomId } from "./random-id.ts";

export { joinBytes };

/** A payload of any size, or a source of one: a file, a web stream, a stream of Node. */
export type Value = Payload | Blob | ReadableStream<Uint8Array | string> | AsyncIterable<Uint8Array | string>;

export type NewValue = Omit<NewEntry, "payload"> & { readonly payload?: Value };

/** An entry whose payload is within the limit. */
export interface SplitEntry extends Omit<EntryMessage, "payload"> {
  readonly key: string;
  readonly payload: Uint8Array;
  readonly metadata: Record<string, string>;
  readonly idempotencyKey: string;
}

export interface SplitOptions {
  /** Added to the value's own causes. The entry with the value's key has them; its parts have none. */
  readonly causes?: readonly EntryReference[] | undefined;
  /** Awaited before the first part of a value with causes is yielded. */
  readonly checkCauses?: (causes: readonly CauseMessage[]) => Promise<void>;
}

/** The payload of the entry that stands for a large value. */
export interface PartList {
  readonly bytes: number;
  readonly parts: number;
  readonly partsKey: string;
  /** The `content-type` of the value, if it had one. */
  readonly type?: string | undefined;
}

/** The `content-type` of an entry that holds a {@link PartList}. */
export const partListType = "application/vnd.converge-ledger.parts+json";
export const partsKeyPrefix = "parts:";

const partBytes = 1024 * 1024;
/** Leaves room for `#` and the number of a part. */
const idempotencyKeyBytesMax = limits.idempotencyKeyBytesMax - 8;

/**
 * Yields the entries to append for one value, in order; the last has the value's key, and is the only one if the value fits. The
 * same bytes are cut at the same places however they arrive, so a second attempt with the same idempotency key adds nothing.
 */
export async function* splitValue(value: NewValue): AsyncGenerator<SplitEntry, void> {
  const entries = entriesOfValue(value);
  if (Symbol.asyncIterator in entries) yield* entries;
  else yield entries;
}

/** Like `splitValue`, but a value that is in memory and fits is returned as its entry, without the cost of an iteration. */
export function entriesOfValue(
  value: NewValue,
  options: SplitOptions = {},
): SplitEntry | AsyncGenerator<SplitEntry, void> {
  const source = sourceOf(value.payload);
  const {
    key = "",
    payload = new Uint8Array(0),
    metadata = {},
    idempotencyKey = "",
    ...rest
  } = entryMessage(source === undefined ? value : { ...value, payload: "" }, options.causes);
  for (const [name, text] of Object.entries(metadata))
    if (typeof text !== "string")
      throw new TypeError(`metadata ${quote(name)} is of type ${typeof text}: give text`);
  const entry = {
    ...rest,
    key,
    payload,
    metadata: { ...typeOfBlob(value.payload), ...metadata },
    idempotencyKey,
  };
  if (source === undefined && payload.length <= limits.payloadBytesMax) return entry;
  return splitEntry(entry, source ?? [payload], value.idempotencyKey === idempotencyKey, options);
}

/** `hasKey` is true if the caller has given the idempotency key. */
async function* splitEntry(
  entry: SplitEntry,
  source: AsyncIterable<unknown> | Iterable<unknown>,
  hasKey: boolean,
  { checkCauses }: SplitOptions,
): AsyncGenerator<SplitEntry, void> {
  const { idempotencyKey } = entry;
  const partsKey = partsKeyPrefix + (hasKey ? encodeURIComponent(idempotencyKey) : randomId());
  const listMetadata = { ...entry.metadata, [typeName]: partListType };
  const held: Uint8Array[] = [];
  let [bytes, parts] = [0, 0];
  for await (const piece of inParts(source)) {
    held.push(piece);
    bytes += piece.length;
    if (bytes <= limits.payloadBytesMax) continue;
    if (parts === 0) {
      checkBeforeParts({ ...entry, metadata: listMetadata });
      if (entry.causes !== undefined) await checkCauses?.(entry.causes);
    }
    for (const part of held.splice(0)) {
      parts += 1;
      yield {
        key: partsKey,
        payload: part,
        metadata: { part: String(parts) },
        idempotencyKey: `${idempotencyKey}#${parts}`,
      };
    }
  }
  if (parts === 0) return yield { ...entry, payload: joinBytes(held) };
  const list: PartList = { bytes, parts, partsKey, type: entry.metadata[typeName] };
  yield { ...entry, payload: payloadOf(list).payload, metadata: listMetadata };
}

/** The server would refuse the last entry only after all parts are stored. */
function checkBeforeParts({ key, metadata, idempotencyKey, receivedLamport = 0n }: SplitEntry): void {
  const payload = new Uint8Array(0);
  checkAppend({ key, payload, metadata: Object.entries(metadata), idempotencyKey, receivedLamport });
  const bytes = utf8Length(idempotencyKey);
  if (bytes > idempotencyKeyBytesMax)
    throw new RangeError(
      `idempotencyKey has ${bytes} bytes: use at most ${idempotencyKeyBytesMax} for a value that is split`,
    );
}

function typeOfBlob(value: Value | undefined): Record<string, string> {
  return value instanceof Blob && value.type !== "" ? { [typeName]: value.type } : {};
}

function sourceOf(value: Value | undefined): AsyncIterable<unknown> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (value instanceof Blob) return chunksOf(value.stream());
  if (value instanceof ReadableStream) return chunksOf(value);
  return Symbol.asyncIterator in value ? (value as AsyncIterable<unknown>) : undefined;
}

/** Streams are not iterable in every browser. */
async function* chunksOf(stream: ReadableStream<unknown>): AsyncGenerator<unknown, void> {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    await reader.cancel().catch(() => {});
  }
}

/** Cuts between the characters of UTF-8, so that each part of a text is readable. */
async function* inParts(
  source: AsyncIterable<unknown> | Iterable<unknown>,
): AsyncGenerator<Uint8Array, void> {
  const buffer = new Uint8Array(partBytes + 1);
  let filled = 0;
  for await (const chunk of bytesOf(source)) {
    for (let at = 0; at < chunk.length;) {
      const taken = chunk.subarray(at, at + buffer.length - filled);
      buffer.set(taken, filled);
      at += taken.length;
      filled += taken.length;
      if (filled < buffer.length) break;
      let end = partBytes;
      while (end > partBytes - 3 && ((buffer[end] ?? 0) & 0xc0) === 0x80) end -= 1;
      yield buffer.slice(0, end);
      buffer.copyWithin(0, end);
      filled -= end;
    }
  }
  if (filled > 0) yield buffer.slice(0, filled);
}

async function* bytesOf(
  source: AsyncIterable<unknown> | Iterable<unknown>,
): AsyncGenerator<Uint8Array, void> {
  /** The first half of a surrogate pair at the end of a chunk of text. */
  let half = "";
  for await (const chunk of source) {
    if (typeof chunk === "string") {
      const text = half + chunk;
      half = /[\ud800-\udbff]/.test(text.slice(-1)) ? text.slice(-1) : "";
      yield encodeUtf8(text.slice(0, text.length - half.length));
    } else if (chunk instanceof Uint8Array) yield chunk;
    else throw new TypeError(`the stream has a chunk of type ${typeof chunk}: give text or Uint8Array`);
  }
  yield encodeUtf8(half);
}
