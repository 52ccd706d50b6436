/**
 * Reads and writes the context of one chat. The idempotency key of a message, a start or a change of the branch names the one
 * before it, so of several processes that write after the same history, one succeeds.
 *
 * @module
 */

import { type LedgerClient, type LedgerEntry, readFailure } from "../../../client/index.ts";
import { pageBytes } from "../../../client/read-pages.ts";
import { type NewValue, splitValue } from "../../../client/split-value.ts";
import { limits } from "../../../core/limits.ts";
import { erasedRangeOf, isErasureRecord, requireConfirmed, unconfirmedIn } from "../../erase.ts";
import { ChatHistory } from "./history.ts";
import { type ChatValue, keys, type Metadata, randomName } from "./layout.ts";

/** `overtaken`: another process wrote first. `deleted`: the chat was erased meanwhile, and so are now this writer's entries. */
export type WriteResult = "stored" | "overtaken" | "deleted";

const ownKeys = new Set<string>(Object.values(keys));

export class ChatLog {
  readonly ledger: LedgerClient;
  readonly contextId: string;
  history = new ChatHistory();
  /** The history has all entries up to this sequence. */
  seen = 0n;
  /** True if the history may hold erased messages. */
  isOutdated = false;
  /** The number of requests to the ledger, without repetitions after a failure. */
  requests = 0;
  /** The sequences of this writer's entries, with the parts of large values. */
  readonly #written: bigint[] = [];
  /** The ranges of erasures since the last write. */
  readonly #erasures: { from: number; to: number }[] = [];
  /** The ranges of all erasures that it has seen, by their records. A record can be read before its entries are overwritten. */
  readonly #erasedRanges = new Map<bigint, { from: number; to: number }>();

  readonly #messageMetadata: Metadata;

  /** Each message that it writes gets `messageMetadata`. */
  constructor(ledger: LedgerClient, contextId: string, messageMetadata: Metadata = {}) {
    this.#messageMetadata = messageMetadata;
    this.ledger = ledger;
    this.contextId = contextId;
  }

  async read(): Promise<this> {
    this.#erasures.length = 0;
    // An erasure between the two reads may have taken messages. One that both attempts have found is older than the second.
    let known: number;
    do {
      known = this.#erasures.splice(0).length;
      await this.#readOnce();
    } while (this.#erasures.length > known && this.history.tree.head !== undefined);
    this.isOutdated = false;
    this.#erasures.length = 0;
    return this;
  }

  /** Reads the messages, and only the events after the last one. */
  async #readOnce(): Promise<void> {
    this.history = new ChatHistory();
    for await (const entry of this.#get({ key: keys.message })) await this.add(entry);
    this.seen = this.history.base;
    await this.catchUp();
  }

  /** Leaves the history empty if the newest entry shows that no run is open. */
  async readIfRunning(): Promise<this> {
    const [newest] = await this.ledger.last(this.contextId, { limit: 1 });
    const hasEnded = newest === undefined || (newest.key === keys.message && "node" in newest.metadata);
    return hasEnded ? this : await this.read();
  }

  /** Watches the entries after those of the history. */
  watch(options: { key?: string; signal: AbortSignal }): ReturnType<LedgerClient["watch"]> {
    // The client also asks for the hash of the entry that it continues after.
    this.requests += 2;
    return this.ledger.watch(this.contextId, { ...options, after: this.seen });
  }

  async catchUp(before = 0n): Promise<void> {
    for await (const entry of this.#get({ after: this.seen, before })) await this.add(entry);
  }

  /** Takes the next entry of the context. */
  async add(entry: LedgerEntry): Promise<void> {
    const { sequence, key, metadata } = entry;
    this.seen = sequence;
    if (entry.erased === undefined && isErasureRecord(entry)) {
      this.#erasures.push(erasedRangeOf(entry));
      this.#erasedRanges.set(sequence, erasedRangeOf(entry));
      this.history.version = sequence;
    } else if (entry.erased !== undefined || this.#isInErasedRange(sequence))
      this.history.addErased(sequence);
    else {
      if (ownKeys.has(key))
        this.history.add(sequence, entry.time.getTime(), {
          key,
          metadata,
          value: await this.#valueOf(entry),
        });
      return;
    }
    this.isOutdated = true;
  }

  /** Appends entries that need no turn: events, or a request to stop. */
  append(value: ChatValue): Promise<WriteResult> {
    return this.#write([value], undefined);
  }

  /** Appends entries that change the history, unless another process has changed it. */
  claim(values: readonly ChatValue[]): Promise<WriteResult> {
    const completed = values.map((value) =>
      value.key === keys.message
        ? { ...value, metadata: { ...value.metadata, ...this.#messageMetadata } }
        : value,
    );
    return this.#write(completed, `after:${this.history.base}`);
  }

  async #write(values: readonly ChatValue[], claimKey: string | undefined): Promise<WriteResult> {
    const { base } = this.history;
    const { entries, ends, bytes } = await entriesOf(values, claimKey);
    this.requests += Math.ceil(bytes / (limits.batchBytesMax - limits.payloadBytesMax));
    let sequences: bigint[];
    let isOwn = true;
    try {
      const receipts = await this.ledger.putBatch(this.contextId, entries);
      sequences = receipts.map(({ sequence }) => sequence);
      // A repeated key is not refused if its entry is erased.
      if (claimKey !== undefined && receipts.at(-1)?.duplicate)
        isOwn = !(await this.#isErased(sequences.at(-1) ?? 0n));
    } catch (error) {
      const { reason, sequence = "0" } = readFailure(error);
      if (reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
      // A claim is refused as soon as the other one is queued, which may be before it can be read.
      for await (const entry of this.#get({ after: this.seen, minSequence: BigInt(sequence) }))
        await this.add(entry);
      return await this.#outcome("overtaken", base);
    }
    if (!isOwn) sequences.pop();
    for (const [at, sequence] of sequences.entries()) {
      if (sequence > this.seen + 1n) await this.catchUp(sequence);
      const value = ends.get(at);
      if (value !== undefined && sequence > this.seen) this.history.add(sequence, Date.now(), value);
      if (sequence > this.seen) this.seen = sequence;
    }
    if (!isOwn) await this.catchUp();
    return await this.#outcome(isOwn ? "stored" : "overtaken", base, sequences);
  }

  /** The chat is deleted if an erasure has taken an entry of this writer, or the entry that its first one follows. */
  async #outcome(result: WriteResult, base: bigint, added: readonly bigint[] = []): Promise<WriteResult> {
    const anchors = this.#written.length > 0 ? this.#written : [base];
    const deletion = this.#erasures
      .splice(0)
      .findLast(({ from, to }) => anchors.some((anchor) => from <= anchor && anchor <= to));
    for (const sequence of added) this.#written.push(sequence);
    if (deletion === undefined) return result;
    this.history = new ChatHistory();
    await this.#eraseOwn(this.#written.splice(0).filter((sequence) => sequence > deletion.to));
    return "deleted";
  }

  async #eraseOwn(sequences: readonly bigint[]): Promise<void> {
    const ranges: { from: bigint; to: bigint }[] = [];
    for (const sequence of sequences) {
      const last = ranges.at(-1);
      if (last?.to === sequence - 1n) last.to = sequence;
      else ranges.push({ from: sequence, to: sequence });
    }
    const unconfirmed: string[] = [];
    for (const range of ranges)
      unconfirmed.push(
        ...unconfirmedIn(
          this.contextId,
          await this.ledger.erase(this.contextId, range, { reason: "chat deleted" }),
        ),
      );
    requireConfirmed(unconfirmed);
  }

  #isInErasedRange(sequence: bigint): boolean {
    for (const { from, to } of this.#erasedRanges.values())
      if (from <= sequence && sequence <= to) return true;
    return false;
  }

  async #isErased(sequence: bigint): Promise<boolean> {
    for await (const entry of this.#get({ after: sequence - 1n, limit: 1 }))
      return entry.erased !== undefined;
    return true;
  }

  async *#get(range: Parameters<LedgerClient["get"]>[1]): AsyncGenerator<LedgerEntry, void> {
    let bytes = 0;
    this.requests += 1;
    for await (const entry of this.ledger.get(this.contextId, range)) {
      bytes += entry.payload.length;
      if (bytes > pageBytes) [this.requests, bytes] = [this.requests + 1, entry.payload.length];
      yield entry;
    }
  }

  /** Returns undefined for a value that is no JSON, or that lacks an erased part. */
  async #valueOf(entry: LedgerEntry): Promise<unknown> {
    try {
      const text = await this.ledger.read(this.contextId, entry).text();
      if (text.length > entry.payload.length) this.requests += Math.ceil(text.length / (pageBytes / 2));
      return JSON.parse(text);
    } catch (error) {
      if (error instanceof Error && "code" in error) throw error;
      return undefined;
    }
  }
}

/** Only the last entry has the claim's key. The parts of a large value have random keys, so a writer that dies blocks nobody. */
async function entriesOf(
  values: readonly ChatValue[],
  claimKey: string | undefined,
): Promise<{ entries: NewValue[]; ends: Map<number, ChatValue>; bytes: number }> {
  const entries: NewValue[] = [];
  const ends = new Map<number, ChatValue>();
  let bytes = 0;
  for (const value of values) {
    for await (const entry of splitValue({
      key: value.key,
      metadata: value.metadata,
      payload: JSON.stringify(value.value),
    })) {
      entries.push(entry);
      bytes += entry.payload.length;
    }
    ends.set(entries.length - 1, value);
  }
  const last = entries.at(-1);
  // The random text tells a repetition of this call from the same entry of another process.
  if (last !== undefined && claimKey !== undefined)
    entries[entries.length - 1] = {
      ...last,
      idempotencyKey: claimKey,
      metadata: { ...last.metadata, claim: randomName() },
    };
  return { entries, ends, bytes };
}
