/**
 * An entry as a model reads it: shortened in a list, or alone, a piece at a time.
 *
 * @module
 */

import { readableCauses } from "../../client/entry.ts";
import { type LedgerEntry, partListOf } from "../../client/index.ts";
import { joinBytes, partListType } from "../../client/split-value.ts";
import { withoutSalt } from "../../core/entry.ts";
import { readableMark } from "../../core/erasure.ts";
import { typeName } from "../../core/readable-payload.ts";
import { contentBytesMax, sentBytes } from "./answer-size.ts";
import { type LinkedEntry, linkedEntry } from "./effect-reader.ts";
import { type Excerpt, excerptOf } from "./excerpt.ts";
import { readingTurn } from "./reading-turns.ts";
import { causesFields, refField } from "./refs.ts";
import { type Call, wrongArgument } from "./tool.ts";

/** Of the payload in a list, and of the metadata. */
const previewBytes = 2000;
const causesBytes = 600;
/** Shown before a word that was found. */
const leadBytes = 200;
const characterBytesMax = 4;

export interface ShownEntry {
  readonly linked: LinkedEntry;
  readonly shown: object;
}

/** A long payload is shown from shortly before the byte `focus`. */
export function listedEntry(context: string, entry: LedgerEntry, focus: number): object {
  const { payload, metadata } = entry;
  const head = headOf(entry);
  const unread = { ...head, read_on: { context, sequence: head.sequence, offset: 0 } };
  if (metadata[typeName] === partListType) return unread;
  const first = excerptOf(payload, 0, previewBytes);
  const isShown = first.end === payload.length || focus + leadBytes < first.end;
  const excerpt = isShown ? first : excerptOf(payload, Math.max(0, focus - leadBytes), previewBytes);
  if ("base64" in excerpt.content) return { ...unread, binary: true, bytes: payload.length };
  return withExcerpt(context, head, excerpt, payload.length);
}

/** Returns as much of one entry as an answer holds, from the byte `offset` of its value on. */
export async function readEntry(
  call: Call,
  context: string,
  sequence: number,
  offset: number,
): Promise<ShownEntry> {
  using _ = await readingTurn(call);
  const { client, signal } = call;
  const [entry] = await client.last(context, { before: BigInt(sequence) + 1n, limit: 1, signal });
  if (entry?.sequence !== BigInt(sequence))
    throw wrongArgument("sequence", `is ${sequence}`, `the context has ${entry?.sequence ?? 0} entries`);
  const linked = linkedEntry(entry);
  if (entry.erased !== undefined)
    return {
      linked,
      shown: { ...refField(context, entry.sequence), sequence, erased: readableMark(entry.erased) },
    };
  const bytes = partListOf(entry)?.bytes ?? entry.payload.length;
  if (offset > bytes) throw wrongArgument("offset", `is ${offset}`, `the entry has ${bytes} bytes`);
  const head = headOf(entry, contentBytesMax / 2);
  const room = contentBytesMax - sentBytes(head) - sentBytes(context);
  const from = Math.max(0, offset - characterBytesMax);
  const window = await slice(client.read(context, entry, { signal }), from, offset + room + 1);
  const { start, end, content } = excerptOf(window, offset - from, room);
  return {
    linked,
    shown: withExcerpt(context, head, { start: from + start, end: from + end, content }, bytes),
  };
}

async function slice(value: AsyncIterable<Uint8Array>, from: number, to: number): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  let at = 0;
  for await (const piece of value) {
    if (at + piece.length > from) pieces.push(piece.subarray(Math.max(0, from - at), to - at));
    at += piece.length;
    if (at >= to) break;
  }
  return joinBytes(pieces);
}

interface Head {
  readonly sequence: number;
  readonly [field: string]: unknown;
}

/** Returns ref, sequence, time, key, causes and metadata of an entry; without `metadataRoom`, for a list. */
export function headOf(entry: LedgerEntry, metadataRoom = previewBytes): Head {
  const { context, sequence, time, key } = entry;
  const { metadata, causes } = readableCauses(entry);
  const head = {
    ...refField(context, sequence),
    sequence: Number(sequence),
    time: time.toISOString(),
    key,
    ...causesFields(causes, causesBytes),
  };
  const pairs = withoutSalt(Object.entries(metadata));
  if (pairs.length === 0) return head;
  return {
    ...head,
    metadata: sentBytes(pairs) > metadataRoom ? "too long to show" : Object.fromEntries(pairs),
  };
}

function withExcerpt(context: string, head: Head, { start, end, content }: Excerpt, bytes: number): object {
  return {
    ...head,
    ...(end - start < bytes && { bytes, offset: start }),
    ...content,
    ...(end < bytes && { read_on: { context, sequence: head.sequence, offset: end } }),
  };
}
