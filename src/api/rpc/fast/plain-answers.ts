/**
 * The hot answers, written by hand around the stored bytes of entries. All return what protobuf-es would
 * write for the same message, after `prefix` free bytes for a frame header.
 *
 * @module
 */

import {
  contentHashFieldBytes,
  fieldSize,
  varintSize,
  writeContentHashField,
  writeField,
  writeField64,
  writeHashField,
  writeVarint,
} from "../../../core/entry-wire.ts";
import { hashBytes } from "../../../core/hasher.ts";
import { writeUtf8 } from "../../../core/utf8.ts";
import { answerBytes, totalAnswerBytes, writeEntryField } from "../../../record/ledger/answer-pages.ts";
import type { Appended, Receipt } from "../../../record/ledger/append-unit.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import type { Inclusion } from "../../../record/proofs/integrity.ts";
import { type Acknowledged, type Durability, leastOf } from "../acknowledged.ts";

/** Length of the header of a gRPC or Connect frame: one byte of flags, four of length. */
export const frameHeaderBytes = 5;

/** duplicate = true; durability = 1 of 1, as a node alone has it. */
const duplicateTail = Uint8Array.of(0x10, 0x01, 0x1a, 0x04, 0x08, 0x01, 0x10, 0x01);
const appendTail = duplicateTail.subarray(2);
/** The same durability, as field 2 of a batch's answer. */
const batchTail = Uint8Array.of(0x12, 0x04, 0x08, 0x01, 0x10, 0x01);
/** The tags of Durability in the two answers. */
const appendDurabilityTag = 0x1a;
const batchDurabilityTag = 0x12;
/** The tags of InclusionProof in AppendResponse and in Receipt. */
const appendProofTag = 0x22;
const receiptProofTag = 0x3a;
/** A hash as a field: tag, length, 32 bytes. */
const hashFieldBytes = 2 + hashBytes;

/** Returns a converge.context.v1.AppendResponse. */
export function writeAppendAnswer(appended: Acknowledged, prefix: number): Uint8Array<ArrayBuffer> {
  const { inclusion } = appended;
  const tail = appendTailOf(appended);
  const proofBytes = inclusion === undefined ? 0 : fieldSize(proofSize(inclusion));
  const bytes = new Uint8Array(prefix + answerBytes(appended) + tail.length + proofBytes);
  const at = writeEntryField(bytes, prefix, appended);
  bytes.set(tail, at);
  if (inclusion !== undefined) writeProofField(bytes, at + tail.length, appendProofTag, inclusion);
  return bytes;
}

/** Returns a framed converge.context.v1.AppendResponse without a proof in three parts, of which the second is the entry itself. */
export function appendAnswerParts(appended: Appended): readonly Uint8Array[] {
  const { wire, contentHash } = appended;
  const tail = appendTailOf(appended);
  const entryBytes = wire.length + contentHashFieldBytes;
  const before = new Uint8Array(frameHeaderBytes + 1 + varintSize(entryBytes));
  writeFrameHeader(before, 0, answerBytes(appended) + tail.length);
  writeField(before, frameHeaderBytes, 0x0a, entryBytes);
  const after = new Uint8Array(contentHashFieldBytes + tail.length);
  after.set(tail, writeContentHashField(after, 0, contentHash));
  return [before, wire, after];
}

/** Returns a converge.context.v1.GetResponse. */
export function writeGetAnswer(
  { entries, latestSequence, more, resumeToken, newestFirst }: GetResult,
  prefix: number,
): Uint8Array<ArrayBuffer> {
  let size =
    prefix +
    (latestSequence === 0 ? 0 : 1 + varintSize(latestSequence)) +
    (more ? 2 : 0) +
    (newestFirst ? 2 : 0) +
    2 +
    resumeToken.length;
  for (const entry of entries) size += answerBytes(entry);
  const bytes = new Uint8Array(size);
  let at = prefix;
  for (const entry of entries) at = writeEntryField(bytes, at, entry);
  if (latestSequence > 0) at = writeField(bytes, at, 0x10, latestSequence);
  if (more) at = writeField(bytes, at, 0x18, 1);
  at = writeField(bytes, at, 0x22, resumeToken.length);
  bytes.set(resumeToken, at);
  if (newestFirst) bytes.set([0x28, 1], at + resumeToken.length);
  return bytes;
}

/** Returns entries as a converge.context.v1.GetResponse has them. */
export function writeEntries(entries: readonly StoredEntry[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(totalAnswerBytes(entries));
  let at = 0;
  for (const entry of entries) at = writeEntryField(bytes, at, entry);
  return bytes;
}

/** Returns a converge.ledger.v1.AppendBatchResponse. */
export function writeBatchAnswer(
  appended: readonly Acknowledged<Receipt>[],
  prefix: number,
): Uint8Array<ArrayBuffer> {
  const draft = draftFor(appended);
  return draft.slice(0, writeBatch(draft, prefix, appended));
}

/** Returns a framed converge.ledger.v1.AppendStreamResponse. */
export function writeStreamAnswer(appended: readonly Acknowledged<Receipt>[]): Uint8Array<ArrayBuffer> {
  const draft = draftFor(appended);
  const end = closeField(draft, frameHeaderBytes, writeBatch(draft, frameHeaderBytes + 2, appended));
  writeFrameHeader(draft, 0, end - frameHeaderBytes);
  return draft.slice(0, end);
}

/** Receipts are written here and then copied, which is quicker than counting their bytes first. */
const usualDraft = new Uint8Array(64 * 1024);
/** More than a receipt takes beside its id and proof, and than an answer takes beside its receipts. */
const fixedBytesMax = 96;

function draftFor(appended: readonly Acknowledged<Receipt>[]): Uint8Array<ArrayBuffer> {
  let bytes = fixedBytesMax;
  for (const { id, inclusion } of appended)
    bytes += fixedBytesMax + 3 * id.length + (inclusion === undefined ? 0 : fieldSize(proofSize(inclusion)));
  return bytes <= usualDraft.length ? usualDraft : new Uint8Array(bytes);
}

/** Makes field 1 of the bytes from `offset` + 2 to `end`, moving them if their length needs more room. Returns their new end. */
function closeField(target: Uint8Array, offset: number, end: number): number {
  const length = end - offset - 2;
  target[offset] = 0x0a;
  if (length >= 128) target.copyWithin(offset + 1 + varintSize(length), offset + 2, end);
  return writeVarint(target, offset + 1, length) + length;
}

/** Returns what follows the entry in the answer to an append, but for its proof. */
function appendTailOf({ duplicate, copies, holders }: Receipt): Uint8Array {
  if (copies === 1 && holders === 1) return duplicate ? duplicateTail : appendTail;
  const field = durabilityField(appendDurabilityTag, { copies, holders });
  return duplicate ? Buffer.concat([duplicateTail.subarray(0, 2), field]) : field;
}

function batchTailOf(appended: readonly Durability[]): Uint8Array {
  const least = leastOf(appended);
  return least.copies === 1 && least.holders === 1 ? batchTail : durabilityField(batchDurabilityTag, least);
}

function durabilityField(tag: number, { copies, holders }: Durability): Uint8Array {
  const body = 2 + varintSize(copies) + varintSize(holders);
  const bytes = new Uint8Array(2 + body);
  let at = writeField(bytes, 0, tag, body);
  at = writeField(bytes, at, 0x08, copies);
  writeField(bytes, at, 0x10, holders);
  return bytes;
}

function writeBatch(target: Uint8Array, offset: number, appended: readonly Acknowledged<Receipt>[]): number {
  let at = offset;
  for (const one of appended) at = closeField(target, at, writeReceipt(target, at + 2, one));
  const tail = batchTailOf(appended);
  target.set(tail, at);
  return at + tail.length;
}

function writeReceipt(target: Uint8Array, offset: number, acknowledged: Acknowledged<Receipt>): number {
  const { id, sequence, appendedAtNs, lamport, contentHash, duplicate, inclusion } = acknowledged;
  let at = closeField(target, offset, writeUtf8(target, offset + 2, id));
  at = writeField(target, at, 0x10, sequence);
  at = writeField64(target, at, 0x18, appendedAtNs);
  if (lamport !== 0n) at = writeField64(target, at, 0x20, lamport);
  at = writeHashField(target, at, 0x2a, contentHash);
  if (duplicate) at = writeField(target, at, 0x30, 1);
  return inclusion === undefined ? at : writeProofField(target, at, receiptProofTag, inclusion);
}

function proofSize({ index, size, hashes }: Inclusion): number {
  const indexBytes = index === 0 ? 0 : 1 + varintSize(index);
  return indexBytes + 1 + varintSize(size) + hashFieldBytes * (1 + hashes.length);
}

function writeProofField(target: Uint8Array, offset: number, tag: number, inclusion: Inclusion): number {
  const { index, size, root, hashes } = inclusion;
  let at = writeField(target, offset, tag, proofSize(inclusion));
  if (index > 0) at = writeField(target, at, 0x08, index);
  at = writeHashField(target, writeField(target, at, 0x10, size), 0x1a, root);
  for (const hash of hashes) at = writeHashField(target, at, 0x22, hash);
  return at;
}

/** Returns one framed converge.context.v1.WatchEvent per entry, joined. */
export function writeWatchFrames(entries: readonly StoredEntry[]): Uint8Array {
  const bytes = new Uint8Array(frameHeaderBytes * entries.length + totalAnswerBytes(entries));
  let at = 0;
  for (const entry of entries) {
    const end = writeEntryField(bytes, at + frameHeaderBytes, entry);
    writeFrameHeader(bytes, at, end - at - frameHeaderBytes);
    at = end;
  }
  return bytes;
}

/** Fills in the header of an uncompressed frame of `length` bytes. */
export function writeFrameHeader(target: Uint8Array, offset: number, length: number): void {
  target[offset] = 0;
  target[offset + 1] = length >>> 24;
  target[offset + 2] = length >>> 16;
  target[offset + 3] = length >>> 8;
  target[offset + 4] = length;
}

/** Returns `message` with a frame header. */
export function framed(message: Uint8Array, flags = 0): Uint8Array {
  const bytes = new Uint8Array(frameHeaderBytes + message.length);
  bytes.set(message, frameHeaderBytes);
  writeFrameHeader(bytes, 0, message.length);
  bytes[0] = flags;
  return bytes;
}
