/**
 * Carries consumers to the copy of a ledger, which has another commit order. Their positions cut the source's order into stages.
 * The stages are copied one after the other, so the entries that a consumer has handled come first in the target too.
 *
 * @module
 */

import type { ConsumerRow } from "../../core/consumer.ts";
import { LedgerError } from "../../core/errors.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import {
  hashPrefixBytes,
  noHashPrefix,
  OrderCursors,
  type OrderMark,
  shortId,
} from "../ledger/order/order-cursor.ts";
import { isBadPage, type OrderedChange, type Store, type WholeStore } from "../ledger/store-port.ts";

export type OrderReads = Pick<Store, "order" | "changes">;
type SourceStore = OrderReads & Pick<WholeStore, "nodeId" | "head" | "contentHashes">;

/** The sequence of a context's first entry after a cut. */
interface Boundary {
  /** The index of the cut. */
  readonly cut: number;
  sequence: number;
}

const changesPerPage = 4096;

export class ConsumerPositions {
  readonly #consumers: readonly ConsumerRow[];
  /** By name. A consumer that would begin at the oldest entry of the source has none, and keeps its cursor. */
  readonly #positions: ReadonlyMap<string, number>;
  /** The distinct positions, ascending. */
  readonly #cuts: readonly number[];
  /** By context, in the order of the cuts; only for cuts that an entry of the context follows before the next cut. */
  readonly #boundaries = new Map<string, Boundary[]>();

  private constructor(consumers: readonly ConsumerRow[], positions: ReadonlyMap<string, number>) {
    this.#consumers = consumers;
    this.#positions = positions;
    this.#cuts = [...new Set(positions.values())].sort((a, b) => a - b);
  }

  /** If `findFault` finds one in the source's order, a consumer may have skipped an entry, so none keeps its position. */
  static async read(
    source: SourceStore,
    consumers: readonly ConsumerRow[],
    findFault?: () => Promise<string | undefined>,
  ): Promise<ConsumerPositions> {
    const positions = new Map<string, number>();
    try {
      if (consumers.length > 0 && (await findFault?.()) !== undefined)
        return new ConsumerPositions(consumers, positions);
      for (const consumer of consumers) {
        const position = await positionOf(source, consumer);
        if (position > 0) positions.set(consumer.name, position);
      }
      const carried = new ConsumerPositions(consumers, positions);
      await carried.#findBoundaries(source);
      return carried;
    } catch (error) {
      // A damaged commit order must not keep intact entries from moving.
      if (isBadPage(error)) return new ConsumerPositions(consumers, new Map());
      throw error;
    }
  }

  /** The names of the consumers that had handled entries, and begin at the oldest entry of the target. */
  get replaying(): readonly string[] {
    return this.#consumers
      .filter(({ name, prefix, cursor }) => !this.#positions.has(name) && marksOf(prefix, cursor).length > 0)
      .map(({ name }) => name);
  }

  /** Returns the last sequence of a context that all consumers with a position have passed. */
  firstStageEnd(contextId: string): number {
    return (this.#boundaries.get(contextId)?.[0]?.sequence ?? Infinity) - 1;
  }

  /** Returns the further stages in their order. Each has the contexts that grow in it, with their last sequence in it. */
  laterStages(): readonly ReadonlyMap<string, number>[] {
    const stages = this.#cuts.map(() => new Map<string, number>());
    for (const [contextId, boundaries] of this.#boundaries)
      for (const [index, { cut }] of boundaries.entries())
        stages[cut]?.set(contextId, (boundaries[index + 1]?.sequence ?? Infinity) - 1);
    return stages.filter(({ size }) => size > 0);
  }

  /**
   * Returns the consumers with cursors of the complete copy, each just before the first entry that it has not handled. If the target
   * had entries beforehand, handled ones may follow.
   */
  async inTarget(target: OrderReads, ledgerId: Uint8Array): Promise<ConsumerRow[]> {
    if (this.#positions.size === 0) return [...this.#consumers];
    const { id, end } = await target.order();
    const waiting = new Set(this.#consumers.filter(({ name }) => this.#positions.has(name)));
    const found = new Map<string, number>();
    for await (const { contextId, after, through, position } of changesOf(target, 0)) {
      for (const { cut, sequence } of this.#boundaries.get(contextId) ?? []) {
        if (sequence <= after || sequence > through) continue;
        for (const consumer of waiting) {
          const isUnhandled = (this.#positions.get(consumer.name) ?? 0) <= (this.#cuts[cut] ?? 0);
          if (!isUnhandled || !contextId.startsWith(consumer.prefix)) continue;
          found.set(consumer.name, position - (through - sequence) - 1);
          waiting.delete(consumer);
        }
      }
    }
    const order = { nodeId: shortId(ledgerId), orderId: shortId(id), hashPrefix: noHashPrefix, newestMs: 0 };
    return this.#consumers.map((consumer) => {
      if (!this.#positions.has(consumer.name)) return consumer;
      const mark = { ...order, position: found.get(consumer.name) ?? end };
      return { ...consumer, cursor: new OrderCursors(consumer.prefix).format([mark]) };
    });
  }

  async #findBoundaries(source: OrderReads): Promise<void> {
    const cuts = this.#cuts;
    if (cuts[0] === undefined) return;
    let cut = 0;
    for await (const { contextId, after, through, position } of changesOf(source, cuts[0])) {
      // A removal adds no entry.
      if (through <= after) continue;
      const boundaries = this.#boundaries.getOrInsert(contextId, []);
      // One change may span several cuts.
      for (let next = Math.max(position - (through - after), cuts[0]) + 1; next <= position;) {
        while (next > (cuts[cut + 1] ?? Infinity)) cut += 1;
        const sequence = through - (position - next);
        // After a removal, other entries take sequences that an earlier position has passed.
        if (sequence < (boundaries.at(-1)?.sequence ?? 0))
          for (const earlier of boundaries) earlier.sequence = Math.min(earlier.sequence, sequence);
        if (boundaries.at(-1)?.cut !== cut) boundaries.push({ cut, sequence });
        next = (cuts[cut + 1] ?? Infinity) + 1;
      }
    }
  }
}

/** Returns 0 for a cursor that is empty, or that a server of the source would answer with a replay. */
async function positionOf(source: SourceStore, { prefix, cursor }: ConsumerRow): Promise<number> {
  const [mark, ...ofOtherNodes] = marksOf(prefix, cursor);
  if (mark === undefined || ofOtherNodes.length > 0) return 0;
  const { id, end } = await source.order();
  const isOfOrder = mark.orderId === shortId(id) && mark.position <= end;
  return isOfOrder && (await hasEntryOf(source, mark)) ? mark.position : 0;
}

/** Returns the marks of a cursor that are past the beginning. */
function marksOf(prefix: string, cursor: string): readonly OrderMark[] {
  const marks = unlessThrown(() => new OrderCursors(prefix).parse(cursor, "cursor"), LedgerError) ?? [];
  return marks.filter(({ position }) => position > 0);
}

/** A source that was rolled back has another entry at the position. */
async function hasEntryOf(source: SourceStore, { position, hashPrefix }: OrderMark): Promise<boolean> {
  if (sameBytes(hashPrefix, noHashPrefix)) return true;
  const [change] = (await source.changes({ after: position - 1, prefix: "", limit: 1 })).changes;
  const head = change && (await source.head(change.contextId));
  if (change === undefined || head === undefined) return false;
  const hash = await source.contentHashes(head.log, change.through - (change.position - position), 1);
  return sameBytes(hash.subarray(0, hashPrefixBytes), hashPrefix);
}

async function* changesOf(store: OrderReads, after: number): AsyncGenerator<OrderedChange, void> {
  for (;;) {
    const { changes, searched, end } = await store.changes({ after, prefix: "", limit: changesPerPage });
    yield* changes;
    if (searched >= end) return;
    after = searched;
  }
}
