/**
 * Reads the history of a session from its end.
 *
 * @module
 */

import type { LedgerClient, LedgerEntry } from "../../client/index.ts";
import { readBackwards } from "../backwards.ts";
import type { Fence } from "../fence.ts";
import { isItem, isStaged, type Marker, markerKey, markerOf, type Operation, ownSdk } from "./layout.ts";
import { formerSequenceOf, renumbered } from "./re-appended.ts";

/** The newest marker's sequence and `start`; both 0 if the session has no marker. */
export interface Head {
  readonly sequence: number;
  readonly start: number;
}

/** An entry, which a failover may lose. */
export type Place = Pick<LedgerEntry, "sequence" | "id">;

export interface Tail {
  /** The newest sequence that was read. */
  readonly through: number;
  readonly newest: Place | undefined;
  /** The last items of the history, oldest first. */
  readonly entries: readonly LedgerEntry[];
}

export class History {
  readonly ledger: LedgerClient;
  readonly contextId: string;
  /** Of the run that changes the history. */
  readonly fence: Fence | undefined;

  constructor(ledger: LedgerClient, contextId: string, fence?: Fence) {
    this.fence = fence;
    this.ledger = ledger;
    this.contextId = contextId;
  }

  async head(): Promise<Head> {
    for await (const entry of this.#backwards({ key: markerKey }, 1)) {
      const marker = await this.#markerOf(entry);
      if (marker !== undefined) return { sequence: Number(entry.sequence), start: marker.start };
    }
    return { sequence: 0, start: 0 };
  }

  /** Returns up to `limit` items from the end. Markers that are newer than `head` count too. */
  async tail(head: Head, limit: number): Promise<Tail> {
    const entries: LedgerEntry[] = [];
    const removed = new Set<number>();
    const collect = (entry: LedgerEntry): void => {
      if (isItem(entry) && !removed.has(Number(entry.sequence))) entries.push(entry);
    };
    const collectAdded = async ({ adds }: Marker): Promise<void> => {
      for (const [from, to] of adds.toReversed())
        if (entries.length < limit)
          for await (const entry of this.#backwards({ after: from - 1, before: to + 1 }, limit)) {
            collect(entry);
            if (entries.length === limit) break;
          }
    };

    let { start } = head;
    let newest: Place | undefined;
    /** A marker whose items come before those that other writers appended between its read and its write. */
    let waiting: Marker | undefined;
    for await (const entry of this.#backwards({ after: start }, limit + 1)) {
      newest ??= entry;
      const marker = entry.key === markerKey ? await this.#markerOf(entry) : undefined;
      if (waiting !== undefined && (entry.sequence <= waiting.through || marker !== undefined)) {
        await collectAdded(waiting);
        waiting = undefined;
      }
      if (entry.sequence <= start || entries.length === limit) break;
      if (marker !== undefined) {
        waiting = marker;
        start = Math.max(start, marker.start);
        for (const sequence of marker.removes) removed.add(sequence);
      } else if (!isStaged(entry)) collect(entry);
      if (entries.length === limit) break;
    }
    if (waiting !== undefined) await collectAdded(waiting);
    return { through: Number(newest?.sequence ?? 0), newest, entries: entries.toReversed() };
  }

  /** Throws if the SDK of another language wrote one of the items. */
  async items<Item>(entries: readonly LedgerEntry[]): Promise<Item[]> {
    const items: Item[] = [];
    for (const entry of entries) {
      const sdk = entry.metadata["sdk"];
      if (sdk !== ownSdk)
        throw new Error(
          `entry ${entry.sequence} of ${this.contextId} is an item of the ${sdk} SDK, whose format the ${ownSdk} SDK cannot use: continue the session in that language, or use another session id`,
        );
      items.push(await this.ledger.read(this.contextId, entry).json<Item>());
    }
    return items;
  }

  /** Finds a transaction among those since the history was last cleared. */
  async operation({ start }: Head, id: string): Promise<Operation | undefined> {
    for await (const entry of this.#backwards({ key: markerKey, after: start }, Infinity)) {
      const operation = markerOf(entry)?.operation;
      if (operation?.id === id) return operation;
    }
    return undefined;
  }

  /** Tells if a sequence still has its entry, erased or not. */
  async has({ sequence, id }: Place): Promise<boolean> {
    const [entry] = await this.ledger.last(this.contextId, { before: sequence + 1n, limit: 1 });
    return entry?.sequence === sequence && (entry.id === id || entry.erased !== undefined);
  }

  async #markerOf(entry: LedgerEntry): Promise<Marker | undefined> {
    const marker = markerOf(entry);
    let lowest = formerSequenceOf(entry.metadata);
    if (marker === undefined || lowest === undefined) return marker;
    const moved = new Map([[lowest, Number(entry.sequence)]]);
    for await (const { sequence, metadata } of this.#backwards({ before: Number(entry.sequence) }, 16)) {
      if (sequence < lowest) break;
      const former = formerSequenceOf(metadata);
      if (former !== undefined && former < lowest) moved.set((lowest = former), Number(sequence));
    }
    return { ...marker, ...renumbered(marker, moved) };
  }

  #backwards(range: Parameters<typeof readBackwards>[2], expected: number): AsyncIterable<LedgerEntry> {
    return readBackwards(this.ledger, this.contextId, range, expected);
  }
}
