/**
 * Erasure as it is stored. An *erasure record* is an entry that says which earlier entries of its context are erased. Each of them
 * becomes a *tombstone*: a row with the same sequence, times and content hash, and without id, key, payload and metadata.
 *
 * @module
 */

import { ByteWriter } from "./byte-writer.ts";
import { isTimeBased } from "./entry-id.ts";
import { decodeEntry, encodeErased, entryTag } from "./entry-wire.ts";
import { type Entry, entryBytes, type ErasedMark, reservedMetadataPrefix } from "./entry.ts";
import type { Hasher } from "./hasher.ts";
import { hex, unhex } from "./hex.ts";
import { limits } from "./limits.ts";
import { sameBytes } from "./same-bytes.ts";
import { jsonIfValid, unlessThrown } from "./unless-thrown.ts";
import { encodeUtf8 } from "./utf8.ts";

/** The key of erasure records. Clients may use it too, so it does not make an entry one. */
export const erasureKey = "converge-ledger/erasure";
/** The key under which tombstones are stored. Of other entries only loaded ones can have it. */
export const tombstoneKey = "";

const erasedIdHeader = encodeUtf8("converge-ledger/erased-id/v1\n");

/** Returns what an entry that was found by `id` is found by once it is erased, so that a retry does not append it again. */
export function erasedId(id: string, hasher: Pick<Hasher, "sha256">): string {
  return hex(
    hasher.sha256(new ByteWriter(192).raw(erasedIdHeader).raw(encodeUtf8(id)).view()).subarray(0, 16),
  );
}

/** Makes an entry an erasure record: `<erasedAtNs> <lastAtNs>`. Clients cannot append it. */
export const erasesMetadataName = `${reservedMetadataPrefix}erases`;

/** What an erasure record says. */
export interface Erasure {
  /** Both inclusive. Erasure records among them stay. */
  readonly from: number;
  readonly to: number;
  /** The time of entry `to`. In a history that has another entry there, the record erases nothing. */
  readonly lastAtNs: bigint;
  /** True if the context is to be taken off lists. */
  readonly isWhole: boolean;
  readonly erasedAtNs: bigint;
  readonly by: string;
  readonly reason: string;
}

export interface RecordedErasure extends Erasure {
  /** Of the record. */
  readonly sequence: number;
}

/** The `by` of erasures that a retention rule has made. */
export const retentionAuthor = "retention";

/** Tells an erasure that somebody has asked for from one by age. */
export function isRequested({ by }: Pick<Erasure, "by">): boolean {
  return by !== retentionAuthor;
}

type Contents = Pick<Entry, "key" | "payload" | "metadata">;

/** Returns the contents of the entry that records an erasure. */
export function erasureRecord({ from, to, lastAtNs, isWhole, erasedAtNs, by, reason }: Erasure): Contents {
  return {
    key: erasureKey,
    payload: encodeUtf8(JSON.stringify({ from, to, whole: isWhole, by, reason })),
    metadata: [[erasesMetadataName, `${erasedAtNs} ${lastAtNs}`]],
  };
}

/** Returns what an entry records; undefined if it is no erasure record. */
export function recordedErasure(
  entry: Contents & { readonly sequence: number },
): RecordedErasure | undefined {
  const { key, payload, metadata, sequence } = entry;
  if (key !== erasureKey || payload.length > limits.erasureRecordBytesMax) return undefined;
  const times = metadata.find(([name]) => name === erasesMetadataName)?.[1] ?? "";
  const [, erasedAt, lastAt] = /^(\d{1,19}) (\d{1,19})$/.exec(times) ?? [];
  if (erasedAt === undefined || lastAt === undefined) return undefined;
  const { from, to, whole, by, reason } = (jsonIfValid(payload) ?? {}) as Record<string, unknown>;
  if (!isSequence(from) || !isSequence(to) || from > to || to >= sequence) return undefined;
  if (!isText(by) || !isText(reason)) return undefined;
  const [erasedAtNs, lastAtNs] = [BigInt(erasedAt), BigInt(lastAt)];
  return { sequence, from, to, lastAtNs, isWhole: whole === true, erasedAtNs, by, reason };
}

export function isSequence(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 1;
}

export function isText(value: unknown): value is string {
  return typeof value === "string" && value.isWellFormed();
}

/** Tells if an erasure is the one that the tombstone at `sequence` speaks of. */
export function accountsFor(erasure: Erasure | undefined, sequence: number, mark: ErasedMark): boolean {
  if (erasure === undefined || sequence < erasure.from || sequence > erasure.to) return false;
  return erasure.erasedAtNs === mark.erasedAtNs && erasure.by === mark.by && erasure.reason === mark.reason;
}

/** Returns who erased an entry, when and why, as JSON for people has it. */
export function readableMark({ erasedAtNs, by, reason, recordSequence }: ErasedMark): ReadableMark {
  return {
    time: new Date(Number(erasedAtNs / 1_000_000n)).toISOString(),
    by,
    reason,
    record: Number(recordSequence),
  };
}

export interface ReadableMark {
  readonly time: string;
  readonly by: string;
  readonly reason: string;
  /** The sequence of the erasure record. */
  readonly record: number;
}

/** An entry as it is stored. */
interface Row {
  readonly sequence: number;
  readonly contentHash: Uint8Array;
  readonly wire: Uint8Array;
}

/** Returns the entry of a row; undefined if it is too damaged for that. */
export function entryOf({ wire }: Pick<Row, "wire">): Entry | undefined {
  return unlessThrown(() => decodeEntry(wire));
}

/** Returns what a stored entry records; undefined if it is no erasure record. Its hash is not checked. */
export function erasureIn(row: Pick<Row, "wire">): RecordedErasure | undefined {
  const entry = entryOf(row);
  return entry && recordedErasure(entry);
}

/** Tells a tombstone by its first byte: every other entry begins with its id. */
export function isTombstone({ wire }: Pick<Row, "wire">): boolean {
  return wire[0] === entryTag.sequence;
}

const checksumBytes = 8;
const nothing = new Uint8Array(0);
const scratch = new ByteWriter(512);

/** Returns what takes the place of a row, also of a damaged one; undefined for tombstones and erasure records, which stay. */
export function tombstone(
  row: Row,
  erasure: RecordedErasure,
  hasher: Pick<Hasher, "sha256">,
): (Row & { readonly findableId: string | undefined; readonly freedBytes: number }) | undefined {
  const { sequence, contentHash } = row;
  const entry = entryOf(row);
  if (entry !== undefined && (entry.erased ?? recordedErasure(entry)) !== undefined) return undefined;
  const { id = "", appendedAtNs = 0n, lamport = 0n } = entry ?? {};
  const findableId = id === "" || isTimeBased(id, appendedAtNs) ? undefined : erasedId(id, hasher);
  const retryHash = findableId === undefined ? undefined : unhex(findableId);
  const { wire } = tombstoneAt({ sequence, appendedAtNs, lamport }, contentHash, erasure, hasher, retryHash);
  return { sequence, contentHash, wire, findableId, freedBytes: entry === undefined ? 0 : entryBytes(entry) };
}

/** Returns the row of an erased entry. */
export function tombstoneAt(
  stamp: Pick<Entry, "sequence" | "appendedAtNs" | "lamport">,
  contentHash: Uint8Array,
  { erasedAtNs, by, reason, sequence: record }: RecordedErasure,
  hasher: Pick<Hasher, "sha256">,
  retryHash: Uint8Array = nothing,
): Row {
  const checksum = new Uint8Array(checksumBytes);
  const wire = encodeErased(stamp, {
    erasedAtNs,
    by,
    reason,
    recordSequence: BigInt(record),
    retryHash,
    checksum,
  });
  wire.set(checksumOf({ contentHash, wire }, hasher), wire.length - checksumBytes);
  return { sequence: stamp.sequence, contentHash, wire };
}

/** Tells if a tombstone and its content hash are as they were written. The hash cannot be computed any more. */
export function hasChecksum(row: Omit<Row, "sequence">, hasher: Pick<Hasher, "sha256">): boolean {
  return sameBytes(row.wire.subarray(-checksumBytes), checksumOf(row, hasher));
}

function checksumOf(
  { contentHash, wire }: Omit<Row, "sequence">,
  hasher: Pick<Hasher, "sha256">,
): Uint8Array {
  const covered = scratch.reset().raw(contentHash).raw(wire.subarray(0, -checksumBytes));
  return hasher.sha256(covered.view()).subarray(0, checksumBytes);
}

/** Returns the id that an entry is stored under; empty for a tombstone that no retry looks for. */
export function storedId({ id, erased }: Entry): string {
  return erased === undefined ? id : hex(erased.retryHash);
}
