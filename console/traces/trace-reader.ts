/**
 * Reads a context from its first entry on, up to a bound, and keeps account of every entry that is not a span.
 *
 * @module
 */

import { signal } from "@preact/signals";
import { partListType, partsKeyPrefix } from "../../src/client/split-value.ts";
import type { WatchItem } from "../../src/client/watch.ts";
import { erasesMetadataName, type Erasure, erasureKey, recordedErasure } from "../../src/core/erasure.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { type Bound, type Get, walk } from "../context/stretch.ts";
import { logIn, spansIn, type TraceLog, type TraceSpan } from "./records.ts";

export interface TraceState {
  /** False until the newest sequence is known. */
  readonly isOpen: boolean;
  readonly spans: readonly TraceSpan[];
  readonly logs: readonly TraceLog[];
  /** Neither spans nor logs. The parts of split values are not kept. */
  readonly others: readonly Entry[];
  readonly erased: readonly bigint[];
  readonly damaged: readonly bigint[];
  /** Entries up to this sequence have been read. */
  readonly through: bigint;
  readonly latest: bigint;
  /** True if the bound has ended the reading. */
  readonly isFull: boolean;
  readonly wasReset: boolean;
  readonly problem: string;
}

export interface TraceSource {
  readonly get: Get;
  readonly explain: (error: unknown) => string;
}

/** Each span of a batch counts as an entry. */
export const traceBound: Bound = { entries: 25_000, bytes: 128 * 2 ** 20 };
const entriesAtOnce = 1000;

const unread = { spans: [], logs: [], others: [], erased: [], damaged: [], through: 0n, isFull: false };

export function isSplitValue({ metadata }: Entry): boolean {
  return metadata["content-type"] === partListType;
}

export class TraceReader {
  readonly state = signal<TraceState>({ ...unread, isOpen: false, latest: 0n, wasReset: false, problem: "" });
  readonly #source: TraceSource;
  readonly #key: string;
  readonly #step: Bound;
  #steps = 1;
  #used = { entries: 0, bytes: 0 };
  #isReading = false;
  #last: Pick<Entry, "sequence" | "contentHash"> | undefined;
  /** The last erasures. A page that was under way may still bring their entries. */
  #erasures: readonly Erasure[] = [];
  /** Changes when the history is replaced, so that a read that is under way is dropped. */
  #history = 0;

  /** With a key, entries of other keys are passed over. */
  constructor(source: TraceSource, key: string, bound: Bound = traceBound) {
    this.#source = source;
    this.#key = key;
    this.#step = bound;
  }

  /** Follows a watch that begins at the newest entry, until it ends or fails. The watch only says that there is something to read. */
  async follow(watch: () => AsyncIterable<WatchItem>): Promise<void> {
    let isReset = false;
    for await (const item of watch()) {
      if (item.kind === "caught-up") {
        if (!(await this.#isSameHistory())) this.#reset();
        await this.#eraseMissed(item.latestSequence);
        this.#reach(item.latestSequence);
      } else if (item.kind === "entry") {
        this.#erase(item.entry);
        this.#reach(item.entry.sequence);
      } else if (item.kind === "reset") {
        // This stream would send the whole new history.
        this.#reset();
        isReset = true;
        break;
      }
    }
    if (isReset) await this.follow(watch);
  }

  /** Raises the bound by its first size. */
  readMore(): void {
    this.#steps += 1;
    this.#show({ isFull: false });
    this.#reach(this.state.peek().latest);
  }

  #reach(latest: bigint): void {
    this.#show({ latest, isOpen: true });
    if (!this.#isReading) this.#read().catch((error: unknown) => this.fail(error));
  }

  async #isSameHistory(): Promise<boolean> {
    const last = this.#last;
    if (last === undefined) return true;
    const range = { after: last.sequence - 1n, through: last.sequence };
    const [stored] = await Array.fromAsync(walk(this.#source.get, range, "newer", "", 1));
    return (
      typeof stored === "bigint" || (stored !== undefined && sameBytes(stored.contentHash, last.contentHash))
    );
  }

  /** Reading may stop at its bound before it reaches the erasures that were recorded while no watch was open. */
  async #eraseMissed(through: bigint): Promise<void> {
    const { isOpen, latest: after } = this.state.peek();
    if (!isOpen) return;
    for await (const item of walk(
      this.#source.get,
      { after, through },
      "newer",
      erasureKey,
      Number(through - after),
    ))
      if (typeof item !== "bigint") this.#erase(item);
  }

  #reset(): void {
    this.#history += 1;
    this.#last = undefined;
    this.#erasures = [];
    this.#used = { entries: 0, bytes: 0 };
    this.#show({ ...unread, latest: 0n, isOpen: false, wasReset: true });
  }

  fail(error: unknown): void {
    this.#show({ problem: this.#source.explain(error) });
  }

  async #read(): Promise<void> {
    this.#isReading = true;
    try {
      for (let now = this.state.peek(); now.through < now.latest && !now.isFull; now = this.state.peek())
        await this.#readPage(now);
    } finally {
      this.#isReading = false;
    }
  }

  async #readPage({ through: after, latest }: TraceState): Promise<void> {
    const history = this.#history;
    const items: (Entry | bigint)[] = [];
    let through = latest;
    let bytes = this.#used.bytes;
    // Erasure records have their own key, so the key is not left to the server.
    for await (const item of walk(this.#source.get, { after, through }, "newer", "", entriesAtOnce)) {
      items.push(item);
      if (typeof item !== "bigint") bytes += item.payload.length;
      if (items.length === entriesAtOnce || bytes >= this.#used.bytes + this.#step.bytes / 16) {
        through = typeof item === "bigint" ? item : item.sequence;
        break;
      }
    }
    if (history === this.#history) this.#add(items, through);
  }

  #add(items: readonly (Entry | bigint)[], through: bigint): void {
    const now = this.state.peek();
    const [spans, logs, others] = [[...now.spans], [...now.logs], [...now.others]];
    const [erased, damaged] = [[...now.erased], [...now.damaged]];
    const records: Entry[] = [];
    let isFull = false;
    for (const item of items) {
      const { entries, bytes } = this.#used;
      isFull = entries >= this.#steps * this.#step.entries || bytes >= this.#steps * this.#step.bytes;
      if (isFull) {
        through = (typeof item === "bigint" ? item : item.sequence) - 1n;
        break;
      }
      this.#used.entries += 1;
      if (typeof item === "bigint") {
        damaged.push(item);
        continue;
      }
      this.#used.bytes += item.payload.length;
      this.#last = { sequence: item.sequence, contentHash: item.contentHash.slice() };
      if (item.metadata[erasesMetadataName]) records.push(item);
      else if (item.erased || this.#erasures.some((erasure) => covers(erasure, item)))
        erased.push(item.sequence);
      else if ((this.#key === "" || item.key === this.#key) && !item.key.startsWith(partsKeyPrefix)) {
        const found = spansIn(item);
        const log = logIn(item);
        spans.push(...found);
        this.#used.entries += Math.max(0, found.length - 1);
        if (log) logs.push(log);
        else if (found.length === 0) others.push(item);
      }
    }
    this.#show({ spans, logs, others, erased, damaged, through, isFull });
    for (const record of records) this.#erase(record);
  }

  /** The server records an erasure before it removes the contents, so the record alone decides. */
  #erase(record: Entry): void {
    const sequence = Number(record.sequence);
    const erasure = recordedErasure({ ...record, sequence, metadata: Object.entries(record.metadata) });
    if (erasure === undefined) return;
    this.#erasures = [...this.#erasures.slice(-99), erasure];
    const isGone = (entry: Entry): boolean => covers(erasure, entry);
    const { spans, logs, others, erased } = this.state.peek();
    const gone = new Set([...[...spans, ...logs].map(({ entry }) => entry), ...others].filter(isGone));
    if (gone.size === 0) return;
    this.#show({
      spans: spans.filter(({ entry }) => !isGone(entry)),
      logs: logs.filter(({ entry }) => !isGone(entry)),
      others: others.filter((entry) => !isGone(entry)),
      erased: [...erased, ...Array.from(gone, (entry) => entry.sequence)],
    });
  }

  #show(change: Partial<TraceState>): void {
    this.state.value = { ...this.state.peek(), ...change };
  }
}

function covers({ from, to }: Erasure, { sequence }: Entry): boolean {
  return sequence >= from && sequence <= to;
}
