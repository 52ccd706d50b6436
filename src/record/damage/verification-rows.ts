/**
 * What one stored row says, held against its own hash.
 *
 * @module
 */

import { entryOf, hasChecksum, storedId } from "../../core/erasure.ts";
import { type Entry, entryBytes, type ErasedMark, leafInput } from "../../core/entry.ts";
import { copyOfHash, type Hash, hashBytes, type Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { asLeafInput } from "../../core/tlog/evidence.ts";
import { type Head, nodeLogId, type StoredEntry } from "../ledger/store-port.ts";
import { readHeadRecord } from "./read-head-record.ts";

/** One place of a log, as it was found. */
export interface Verdict {
  readonly sequence: number;
  /** The hash that is stored, which trees are built of; zeros if there is none. */
  readonly stored: Hash;
  /** The hash of what is stored. */
  readonly actual: Hash;
  /** What does not match; undefined if everything does. */
  readonly problem: string | undefined;
  /** Undefined if the row cannot be read that far. */
  readonly content: Content | undefined;
}

/** What the head of a context and the index of keys say again. */
export interface Content {
  /** Empty where entries have none. */
  readonly id: string;
  readonly key: string;
  readonly bytes: number;
  readonly lamport: bigint;
  readonly appendedAtNs: bigint;
  /** Set for a tombstone. */
  readonly erased?: ErasedMark | undefined;
}

/** A row whose wire could be read. */
interface Readable {
  readonly sequence: number | undefined;
  readonly content: Content;
}

export const noHash: Hash = new Uint8Array(hashBytes);

/** Returns a verdict on each row of a log; rows are as the store gives them, of damaged ones nothing is taken for granted. */
export function judgeRows(contextId: string, rows: readonly StoredEntry[], hasher: Hasher): Verdict[] {
  const messages: Uint8Array[] = [];
  const readable =
    contextId === nodeLogId
      ? readHeadRecords(rows, messages)
      : readEntries(contextId, rows, messages, hasher);
  const hashes = hasher.sha256Many(messages);
  return rows.map((row, i) => {
    const stored = isHash(row.contentHash) ? row.contentHash : noHash;
    const isErased =
      readable[i]?.content.erased !== undefined && stored !== noHash && hasChecksum(row, hasher);
    const actual = isErased ? stored : copyOfHash(hashes, i);
    const problem = problemOf(row, readable[i], actual);
    return { sequence: row.sequence, stored, actual, problem, content: readable[i]?.content };
  });
}

/** Returns whether the row's columns are of the kinds that everything relies on. */
export function isWellFormed({ contentHash, wire }: StoredEntry): boolean {
  return isHash(contentHash) && wire instanceof Uint8Array;
}

/** Tells if the rows are exactly the entries of a range, all well formed. */
export function isWholeRange(rows: readonly StoredEntry[], after: number, through: number): boolean {
  return (
    rows.length === through - after &&
    rows.every((row, at) => row.sequence === after + 1 + at && isWellFormed(row))
  );
}

function isHash(hash: unknown): hash is Hash {
  return hash instanceof Uint8Array && hash.length === hashBytes;
}

function problemOf(row: StoredEntry, read: Readable | undefined, actual: Hash): string | undefined {
  if (!isHash(row.contentHash)) return "the hash stored beside it is none";
  if (read === undefined) return "its bytes cannot be read";
  if (read.sequence !== undefined && read.sequence !== row.sequence)
    return `its bytes are those of sequence ${read.sequence}`;
  if (read.content.erased !== undefined && actual !== row.contentHash)
    return "it was erased, and what is left does not have its checksum";
  return sameBytes(actual, row.contentHash) ? undefined : "its bytes do not have the hash stored beside it";
}

/** Reads entries, and adds what each is to be hashed as to `messages`. */
function readEntries(
  contextId: string,
  rows: readonly StoredEntry[],
  messages: Uint8Array[],
  hasher: Hasher,
): (Readable | undefined)[] {
  return rows.map((row) => {
    const entry = readEntry(row);
    if (entry === undefined) {
      messages.push(asLeaf(row.wire));
      return undefined;
    }
    messages.push(leafInput(contextId, entry, hasher));
    const { sequence, key, lamport, appendedAtNs, erased } = entry;
    return {
      sequence,
      content: { id: storedId(entry), key, lamport, appendedAtNs, bytes: entryBytes(entry), erased },
    };
  });
}

/** Returns undefined if the row is no entry that was ever accepted. */
function readEntry(row: StoredEntry): Entry | undefined {
  const entry = entryOf(row);
  return entry && entry.lamport <= limits.lamportMax && entry.appendedAtNs <= limits.timeNsMax
    ? entry
    : undefined;
}

function readHeadRecords(rows: readonly StoredEntry[], messages: Uint8Array[]): (Readable | undefined)[] {
  return rows.map(({ wire }) => {
    messages.push(asLeaf(wire));
    const key = readHeadRecord(wire)?.contextId;
    if (key === undefined) return undefined;
    const content = { id: "", key, bytes: wire.length, lamport: 0n, appendedAtNs: 0n };
    return { sequence: undefined, content };
  });
}

/** [RFC 6962, section 2.1](https://www.rfc-editor.org/rfc/rfc6962#section-2.1) */
function asLeaf(record: unknown): Uint8Array {
  return record instanceof Uint8Array ? asLeafInput(record) : noHash;
}

/** What the head of a context says of its entries, computed from them. */
export class VerificationSums {
  #bytes = 0;
  #lamport = 0n;
  #appendedAtNs = 0n;
  #hasErased = false;

  add({ bytes, lamport, appendedAtNs, erased }: Content): void {
    this.#hasErased ||= erased !== undefined;
    this.#bytes += bytes;
    if (lamport > this.#lamport) this.#lamport = lamport;
    if (appendedAtNs > this.#appendedAtNs) this.#appendedAtNs = appendedAtNs;
  }

  /** Returns what does not match, if anything. */
  problemOf(head: Head): string | undefined {
    // A head counts entries as they were written.
    if (this.#hasErased ? head.bytes < this.#bytes : head.bytes !== this.#bytes)
      return `the context's head says ${head.bytes} bytes, and its entries have ${this.#bytes}`;
    if (head.lamport < this.#lamport)
      return `the context's Lamport clock ${head.lamport} is behind its entries', ${this.#lamport}`;
    if (head.appendedAtNs !== this.#appendedAtNs)
      return `the context's head says that its last entry is of ${head.appendedAtNs}, and it is of ${this.#appendedAtNs}`;
    return undefined;
  }
}
