/**
 * What a context has stored, as far as an import needs it to recognise records.
 *
 * @module
 */

import { hash } from "node:crypto";
import type { LedgerEntry } from "../../client/entry.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import { partsKeyPrefix } from "../../client/split-value.ts";
import { idempotentId } from "../../core/entry-id.ts";
import { erasedId, erasureKey } from "../../core/erasure.ts";
import { hex } from "../../core/hex.ts";
import { isJsonText, utf8Of } from "../../core/readable-payload.ts";
import { summaryKey } from "../../readers/formats/claude/words.ts";
import { toolOutputKey } from "../../readers/formats/claude/tool-output.ts";
import { PossiblePieces } from "./output-keys.ts";
import { isCallError } from "../session.ts";
import { DigestTable } from "./digest-table.ts";
import { type Compared, fingerprintOf, isConversationEntry, writtenTimeName } from "./fingerprint.ts";
import type { RecordKind } from "../../readers/formats/import-shape.ts";

export type Reader = Pick<LedgerClient, "get" | "read">;

type Labelled = Pick<LedgerEntry, "key" | "metadata">;

export const hasher = { sha256: (bytes: Uint8Array): Uint8Array => hash("sha256", bytes, "buffer") };

/** The metadata of a line that is stored without the erased contents that it repeats. */
export const withheldName = "withheld";

/** An entry of a context. Its hash, in hexadecimal, tells it from the entry at its place in another history. */
export interface Anchor {
  readonly sequence: bigint;
  readonly hash: string;
}

/** Entries with the same fingerprint are a group. Groups are numbered from 0. */
export class ContextIndex {
  readonly kind: RecordKind;
  /** When each erased entry was appended, by its `erasedId`. */
  readonly #erased = new Map<string, bigint>();
  /** When the erased entries were appended, in order. Empty unless `isWhole`. */
  readonly erasedTimesNs: bigint[] = [];
  /** When the last of them was appended. */
  newestErasedNs = 0n;
  isFirstErased = false;
  hasErasureRecord = false;
  /** By group, for each withheld line: the number of erased entries before it. */
  readonly erasedBeforeWithheld = new Map<number, number[]>();
  /** The group of the first message. */
  firstMessage: number | undefined;
  /** Without the erased ones. */
  messageCount = 0;
  readonly #contextId: string;
  readonly #groupsByFingerprint = new DigestTable();
  /** Of a transcript. Most lines are stored as they are, and their fingerprints take a search for secrets. */
  readonly #groupsByText = new DigestTable();
  readonly #groupsByEntryId = new DigestTable();
  readonly #groupSizes: number[] = [];
  readonly #recordIds = new DigestTable();
  readonly #outputPieces = new PossiblePieces((key) =>
    erasedId(idempotentId(this.#contextId, key, hasher), hasher),
  );
  /** The last entry that was read. */
  last: Anchor | undefined;
  /** How many records were read, erased ones included. */
  size = 0;
  readonly #start: Anchor | undefined;

  /** With `start`, the index has only the entries after that one. */
  constructor(contextId: string, kind: RecordKind, start?: Anchor) {
    this.#contextId = contextId;
    this.kind = kind;
    this.#start = start;
    this.last = start;
  }

  get hasErased(): boolean {
    return this.#erased.size > 0;
  }

  get hasRecords(): boolean {
    return this.#groupSizes.length > 0;
  }

  /** Tells if an input has the context's entries from the first on, in their order. */
  get isWhole(): boolean {
    return this.kind === "chat" || this.kind === "table" || this.kind === "transcript";
  }

  /** Adds the entries since the last call, up to `sizeMax`. Returns false if an erasure or a fork has made the index useless. */
  async readOn(reader: Reader, signal: AbortSignal, sizeMax = Infinity): Promise<boolean> {
    const known = this.last;
    let last: LedgerEntry | undefined;
    for await (const entry of reader.get(this.#contextId, { signal, after: (known?.sequence ?? 1n) - 1n })) {
      if (known !== undefined && last === undefined) {
        if (hex(entry.contentHash) !== known.hash) return false;
      } else if (known !== this.#start && entry.key === erasureKey) return false;
      else await this.#add(entry, reader, signal);
      last = entry;
      if (this.size >= sizeMax) break;
    }
    if (last === undefined) return known === undefined;
    this.last = { sequence: last.sequence, hash: hex(last.contentHash) };
    return true;
  }

  groupOf(record: Compared): number | undefined {
    const same = this.kind === "transcript" ? this.#groupsByText.get(hash("sha256", record.json)) : undefined;
    return same ?? this.#groupsByFingerprint.get(fingerprintOf(this.kind, record));
  }

  /** Returns the group of the entries that may have a line without its erased contents. */
  withheldGroupOf(line: Labelled): number | undefined {
    return this.erasedBeforeWithheld.size > 0 ? this.#groupsByFingerprint.get(labelDigest(line)) : undefined;
  }

  sizeOf(group: number): number {
    return this.#groupSizes[group] ?? 0;
  }

  hasRecordId(id: string): boolean {
    return this.hasRecords && this.#recordIds.get(recordIdDigest(id)) !== undefined;
  }

  /** Returns the group of the entry with an idempotency key. */
  storedUnder(idempotencyKey: string): number | undefined {
    if (!this.hasRecords) return undefined;
    return this.#groupsByEntryId.get(idempotentId(this.#contextId, idempotencyKey, hasher));
  }

  /** Returns when the erased entry with an idempotency key was appended. */
  erasedUnder(idempotencyKey: string): bigint | undefined {
    if (!this.hasErased) return undefined;
    return this.#erased.get(erasedId(idempotentId(this.#contextId, idempotencyKey, hasher), hasher));
  }

  /** The long outputs of a transcript stand for none of its lines, also once they are erased. */
  #isOutput({ key, id, sequence, erased }: LedgerEntry): boolean {
    if (erased !== undefined) return this.#outputPieces.take(sequence, hex(erased.retryHash));
    if (key === toolOutputKey) this.#outputPieces.take(sequence, erasedId(id, hasher));
    return key === toolOutputKey;
  }

  async #add(entry: LedgerEntry, reader: Reader, signal: AbortSignal): Promise<void> {
    const { key, metadata } = entry;
    if (this.kind === "transcript" && this.#isOutput(entry)) return;
    if (entry.erased !== undefined) {
      this.#erased.set(hex(entry.erased.retryHash), entry.appendedAtNs);
      this.size += 1;
      this.newestErasedNs = entry.appendedAtNs;
      this.isFirstErased ||= entry.sequence === 1n;
      if (this.isWhole) this.erasedTimesNs.push(entry.appendedAtNs);
      return;
    }
    this.hasErasureRecord ||= key === erasureKey;
    const isSummary = this.kind === "transcript" && summaryKey.test(key);
    if (key === erasureKey || key.startsWith(partsKeyPrefix) || isSummary) return;
    this.size += 1;
    // A large value that has lost a part equals no record.
    const bytes = await reader
      .read(this.#contextId, entry, { signal })
      .bytes()
      .catch((error: unknown) => {
        if (isCallError(error)) throw error;
        return entry.payload;
      });
    const json = utf8Of(bytes) ?? "";
    if (!isJsonText(json)) return;
    const isWithheld = this.kind === "transcript" && withheldName in metadata;
    const fingerprint = isWithheld
      ? labelDigest(entry)
      : fingerprintOf(this.kind, {
          key,
          id: metadata["id"],
          time: metadata["time"] ?? metadata[writtenTimeName],
          json,
        });
    const group = this.#groupsByFingerprint.get(fingerprint) ?? this.#groupSizes.length;
    this.#groupsByFingerprint.set(fingerprint, group);
    this.#groupSizes[group] = this.sizeOf(group) + 1;
    if (isWithheld) this.erasedBeforeWithheld.getOrInsert(group, []).push(this.erasedTimesNs.length);
    else if (this.kind === "transcript") this.#groupsByText.set(hash("sha256", json), group);
    // A loaded entry can have an id that no idempotency key gives.
    if (/^[\da-f]{32}$/.test(entry.id)) this.#groupsByEntryId.set(entry.id, group);
    if (!isConversationEntry(this.kind, key)) {
      this.firstMessage ??= group;
      this.messageCount += 1;
    }
    if (metadata["id"] !== undefined) this.#recordIds.set(recordIdDigest(metadata["id"]), 0);
  }
}

/** The indexes of one command. Only those that a second input needs are kept, so each entry is read at most twice. */
export class ContextIndexes {
  readonly #reader: Reader;
  /** By kind and context; undefined after the first use. */
  readonly #kept = new Map<string, ContextIndex | undefined>();

  constructor(reader: Reader) {
    this.#reader = reader;
  }

  /** Returns an index that is up to date. Call it once for each input and context. */
  async read(contextId: string, kind: RecordKind, signal: AbortSignal): Promise<ContextIndex> {
    // A part of a string would keep its whole chunk of the input in memory.
    const id = Buffer.from(contextId).toString();
    const name = `${kind} ${id}`;
    const kept = this.#kept.get(name);
    const isRepeated = this.#kept.has(name);
    // A read that fails leaves the index incomplete.
    this.#kept.set(name, undefined);
    const isCurrent = kept !== undefined && (await kept.readOn(this.#reader, signal));
    const index = isCurrent ? kept : new ContextIndex(id, kind);
    if (!isCurrent) await index.readOn(this.#reader, signal);
    if (isRepeated) this.#kept.set(name, index);
    return index;
  }
}

function labelDigest({ key, metadata }: Labelled): string {
  return hash("sha256", JSON.stringify([withheldName, key, metadata["id"], metadata["time"]]));
}

function recordIdDigest(id: string): string {
  return hash("sha256", id.trim());
}
