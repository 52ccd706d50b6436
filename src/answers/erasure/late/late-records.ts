/**
 * Records that arrive after an erasure on request. `LateTurns` judges them while the erasure has marks. The erasure records and
 * tombstones of a trace remember it for good. Both are in the ledger, so all servers agree.
 *
 * @module
 */

import { idempotentId } from "../../../core/entry-id.ts";
import {
  entryOf,
  erasedId,
  erasureIn,
  erasureKey,
  isRequested,
  type RecordedErasure,
} from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { utf8Length } from "../../../core/utf8.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import { getDefaults, type GetRequest } from "../../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";
import { type ErasedSpans, LateTurns } from "./late-turns.ts";
import type { Destination, Item } from "../../../core/telemetry-destination.ts";
import { servicesUnder } from "../../../readers/trace-services.ts";

/** An entry that a request has added. */
export interface Written {
  readonly idempotencyKey: string;
  readonly sequence: number;
}

/** What a request has done with a destination. */
export interface Delivered extends Destination {
  readonly written: readonly Written[];
  /** True if another writer may have come between the check and the append. */
  readonly isOvertaken: boolean;
}

type Write = (items: readonly Item[], written: Written[]) => Promise<void>;

/** Yields the idempotency keys of the entries that records become. */
type KeysOf = (items: readonly Item[]) => AsyncIterable<string>;

interface KnownErasures {
  /** Those on request. */
  readonly records: readonly RecordedErasure[];
  /** The size of the context when they were read. */
  readonly size: number;
}

const knownTracesMax = 4096;
const pageBytes = 256 * 1024;
const hasher = { sha256: (bytes: Uint8Array): Uint8Array => Bun.CryptoHasher.hash("sha256", bytes) };

export class LateRecords {
  readonly #parts: LateRecordParts;
  readonly #keysOf: KeysOf;
  /** For recent traces: how many of their first entries are known to record no erasure on request. */
  readonly #checkedSizes = new Map<string, number>();
  readonly #turns: LateTurns;
  #rollbacks = 0;

  constructor(parts: LateRecordParts, keysOf: KeysOf) {
    this.#parts = parts;
    this.#keysOf = keysOf;
    this.#turns = new LateTurns(parts);
  }

  /** Begins a request. Returns what to call once its records and pointers are written, for the erasures that have overtaken it. */
  async begin(signal: AbortSignal): Promise<(delivered: readonly Delivered[]) => Promise<void>> {
    const version = await this.#turns.refresh();
    return async (delivered) => {
      const hasNewErasure = (await this.#turns.refresh()) !== version;
      for (const each of delivered.filter(({ items }) => items.length > 0))
        if (each.traceId !== "")
          await this.#turns.settle(each, hasNewErasure || each.isOvertaken, this.#erasedSpans(each), signal);
        else if (hasNewErasure) await this.#eraseLateLogs(each, signal);
    };
  }

  /**
   * Calls `write` with the records that are not late, and returns those that stay. `write` adds each new entry to its
   * second argument. Entries that an erasure has overtaken are erased, also if `write` fails later, or else by the retry.
   */
  admit(destination: Destination, write: Write, signal: AbortSignal): Promise<Delivered> {
    return destination.traceId === ""
      ? this.#admitLogs(destination, write)
      : this.#admitTrace(destination, write, signal);
  }

  async #admitTrace(trace: Destination, write: Write, signal: AbortSignal): Promise<Delivered> {
    const { contextId } = trace;
    const rollbacks = this.#forgetRolledBack();
    const afterSequence = BigInt(this.#checkedSizes.get(contextId) ?? 0);
    // A copy that lags is enough, because the sequences of the new entries show what it lacks.
    const { records, size } = await this.#erasuresOf(contextId, { anyCopy: true, afterSequence });
    let items = records.length === 0 ? trace.items : await this.#eraseOvertaken(trace, [], signal);
    if (items.length > 0)
      items = await this.#turns.screen({ ...trace, items }, size, this.#erasedSpans(trace), signal);
    const written: Written[] = [];
    if (items.length === 0) return { ...trace, items, written, isOvertaken: false };
    let isOvertaken: boolean;
    try {
      await write(items, written);
    } finally {
      const followsOthers = written.some(({ sequence }, index) => sequence !== size + index + 1);
      const isSameHistory = this.#forgetRolledBack() === rollbacks;
      if (records.length === 0 && isSameHistory)
        this.#noteChecked(contextId, followsOthers ? size : size + written.length);
      // Duplicates have no new sequences that would show a lag.
      isOvertaken = followsOthers || written.length === 0 || !isSameHistory;
      if (isOvertaken) items = await this.#eraseOvertaken({ ...trace, items }, written, signal);
      else this.#turns.noteWritten(contextId, items, size, size + written.length);
    }
    return { ...trace, items, written, isOvertaken };
  }

  async #admitLogs(destination: Destination, write: Write): Promise<Delivered> {
    const late = this.#turns.lateLogsOf(destination);
    const items = (await this.#withoutLateEvaluations(destination)).filter((item) => !late.has(item));
    const written: Written[] = [];
    if (items.length > 0) await write(items, written);
    return { ...destination, items, written, isOvertaken: false };
  }

  /** An evaluation often comes long after its conversation, which may be erased by then. */
  async #withoutLateEvaluations({ contextId, items }: Destination): Promise<readonly Item[]> {
    const others = items.filter(({ isLoneEvaluation }) => isLoneEvaluation !== true);
    if (others.length === items.length) return items;
    const { records, size } = await this.#erasuresOf(contextId);
    return records.some(({ isWhole, sequence }) => isWhole && sequence === size) ? others : items;
  }

  async #eraseLateLogs(logs: Delivered, signal: AbortSignal): Promise<void> {
    const { contextId, items, written } = logs;
    const late = this.#turns.lateLogsOf(logs);
    const [cause] = late.values();
    if (cause === undefined) return;
    const kept = items.filter((item) => !late.has(item));
    for (const sequence of sequencesOfLate(items, kept, written))
      await this.#erase(contextId, BigInt(sequence), cause, signal);
  }

  /** Without a sequence it erases the whole context. */
  async #erase(
    contextId: string,
    sequence: bigint | undefined,
    { by, reason }: Pick<RecordedErasure, "by" | "reason">,
    signal: AbortSignal,
  ): Promise<void> {
    const input = { contextId, from: sequence, to: sequence, by, reason };
    await this.#parts.erasures.erase({ ...input, idempotencyKey: crypto.randomUUID() }, signal);
  }

  #erasedSpans({ contextId, traceId }: Destination): ErasedSpans {
    return async () => {
      const isErased = await this.#erasedKeysOf(contextId, (await this.#erasuresOf(contextId)).records);
      const known = new Map<string, boolean>();
      return (spanId) => known.getOrInsertComputed(spanId, () => isErased(`${traceId}-${spanId}`));
    };
  }

  /** After a failover with a loss, a trace of a known size may have other entries. Returns the number of such failovers. */
  #forgetRolledBack(): number {
    const rollbacks = this.#parts.ledger.rollbacks?.() ?? 0;
    if (rollbacks !== this.#rollbacks) {
      this.#rollbacks = rollbacks;
      this.#checkedSizes.clear();
      this.#turns.forgetTraces();
    }
    return rollbacks;
  }

  #noteChecked(contextId: string, size: number): void {
    if (this.#checkedSizes.size >= knownTracesMax) this.#checkedSizes.clear();
    this.#checkedSizes.set(contextId, size);
  }

  /** Returns the records that stay. */
  async #eraseOvertaken(
    trace: Destination,
    written: readonly Written[],
    signal: AbortSignal,
  ): Promise<readonly Item[]> {
    const { contextId, items } = trace;
    const { records } = await this.#erasuresOf(contextId);
    const record = records.find(({ isWhole }) => isWhole) ?? records.at(-1);
    if (record === undefined || (await this.#turns.knows(contextId))) return items;
    const erase = (sequence?: bigint): Promise<void> => this.#erase(contextId, sequence, record, signal);
    const kept = await this.#withoutLate(trace, records);
    if (kept.length === items.length) return kept;
    const sequences = new Set(
      sequencesOfLate(items, kept, [...written, ...(await this.#writtenSince(trace, records))]),
    );
    if (record.isWhole && sequences.size + written.length > 0) await erase();
    else for (const sequence of sequences) await erase(BigInt(sequence));
    return kept;
  }

  /** Returns the entries that any attempt of a request has added after an erasure, and that are not erased. */
  async #writtenSince(
    { contextId, items }: Destination,
    records: readonly RecordedErasure[],
  ): Promise<Written[]> {
    const after = records.findLast(({ isWhole }) => isWhole)?.to ?? records[0]?.sequence ?? 0;
    const sequences = new Map<string, number>();
    await this.#read({ contextId, afterSequence: BigInt(after) }, (row) => {
      const isErased = records.some(({ from, to }) => from <= row.sequence && row.sequence <= to);
      if (!isErased && erasureIn(row) === undefined) sequences.set(entryOf(row)?.id ?? "", row.sequence);
    });
    const written: Written[] = [];
    if (sequences.size === 0) return written;
    for await (const idempotencyKey of this.#keysOf(items)) {
      const sequence = sequences.get(idempotentId(contextId, idempotencyKey, hasher));
      if (sequence !== undefined) written.push({ idempotencyKey, sequence });
    }
    return written;
  }

  async #withoutLate(trace: Destination, records: readonly RecordedErasure[]): Promise<readonly Item[]> {
    const { contextId, traceId, items } = trace;
    if (records.some(({ isWhole }) => isWhole)) return [];
    const isErased = await this.#erasedKeysOf(contextId, records);
    const late = new Set<Item>();
    // A record that names a conversation belongs to it, whatever its parent is.
    const byConversation = Map.groupBy(items, ({ place }) => place?.conversation);
    let services: Set<string> | undefined;
    for (const [conversation, named] of byConversation) {
      if (conversation === undefined) continue;
      // In one trace, a name means the same conversation in every service.
      services ??= await servicesUnder(this.#parts.ledger, tracePrefixOf(contextId) ?? "");
      const ending = conversation.slice(conversation.lastIndexOf("/"));
      const lists = new Set([conversation, ...services.values().map((service) => service + ending)]);
      if (await this.#isPointerErased(lists, traceId)) for (const item of named) late.add(item);
    }
    const byParent = Map.groupBy(
      byConversation.get(undefined) ?? [],
      ({ place }) => `${traceId}-${place?.parentId}`,
    );
    for (const [parent, children] of byParent)
      if (isErased(parent)) for (const child of children) late.add(child);
    // The loop also visits the records that it adds.
    for (const { stamp } of late) for (const child of byParent.get(stamp) ?? []) late.add(child);
    return items.filter((item) => !late.has(item));
  }

  async #isPointerErased(lists: Iterable<string>, traceId: string): Promise<boolean> {
    for (const list of lists) {
      if (utf8Length(list) > limits.contextIdBytesMax) continue;
      await nextTurn();
      const isErased = await this.#erasedKeysOf(list, (await this.#erasuresOf(list)).records);
      if (isErased(traceId)) return true;
    }
    return false;
  }

  async #erasuresOf(contextId: string, range: Partial<GetRequest> = {}): Promise<KnownErasures> {
    const records: RecordedErasure[] = [];
    const size = await this.#read({ contextId, key: erasureKey, ...range }, (row) => {
      const record = erasureIn(row);
      if (record !== undefined && isRequested(record)) records.push(record);
    });
    return { records, size };
  }

  /** Returns a test for the idempotency keys of the entries that the records erase, whether they are tombstones yet or not. */
  async #erasedKeysOf(
    contextId: string,
    records: readonly RecordedErasure[],
  ): Promise<(key: string) => boolean> {
    const ids = new Set<string>();
    for (const { from, to } of records)
      await this.#read(
        { contextId, afterSequence: BigInt(from - 1), beforeSequence: BigInt(to + 1) },
        (row) => {
          const { id = "", erased } = entryOf(row) ?? {};
          ids.add(erased === undefined ? erasedId(id, hasher) : hex(erased.retryHash));
        },
      );
    return (key) => ids.has(erasedId(idempotentId(contextId, key, hasher), hasher));
  }

  /** Returns the size of the context. It stops at a damaged entry, which must not cost the trace its new records. */
  async #read(
    range: Partial<GetRequest> & { contextId: string },
    visit: (row: StoredEntry) => void,
  ): Promise<number> {
    let request: GetRequest = { ...getDefaults, maxBytes: pageBytes, isCheck: true, ...range };
    try {
      for (;;) {
        const { entries, more, latestSequence } = await this.#parts.ledger.get(request);
        entries.forEach(visit);
        const last = entries.at(-1);
        if (!more || last === undefined) return latestSequence;
        request = { ...request, afterSequence: BigInt(last.sequence) };
      }
    } catch (error) {
      if (error instanceof LedgerError && error.code === "DATA_LOSS") return 0;
      throw error;
    }
  }
}

/** An idempotency key begins with the stamp of its record. Log records may share a stamp, and then all of them must be late. */
function sequencesOfLate(
  items: readonly Item[],
  kept: readonly Item[],
  written: readonly Written[],
): number[] {
  const keptStamps = new Set(kept.map(({ stamp }) => stamp));
  const lateStamps = items
    .map(({ stamp }) => stamp)
    .filter((stamp) => stamp !== "" && !keptStamps.has(stamp));
  return written
    .filter(({ idempotencyKey }) => lateStamps.some((stamp) => hasStamp(idempotencyKey, stamp)))
    .map(({ sequence }) => sequence);
}

function hasStamp(idempotencyKey: string, stamp: string): boolean {
  return idempotencyKey.startsWith(stamp) && /^(?:$|[-#])/.test(idempotencyKey.slice(stamp.length));
}
