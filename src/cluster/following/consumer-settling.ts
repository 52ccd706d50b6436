/**
 * Keeps consumers from repeating their history when nodes come and go: settles their cursors once the cluster is balanced, and before a
 * node leaves.
 *
 * @module
 */

import { type ConsumerRow, resetPrefix } from "../../core/consumer.ts";
import { LedgerError } from "../../core/errors.ts";
import type { Clock } from "../../core/ports.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { lagRequest } from "../../record/consumers/consumer-lag.ts";
import type { ConsumerTable } from "../../record/consumers/consumer-table.ts";
import type { LagRequest } from "../../record/ledger/order/follow-port.ts";
import { type NodeMark, OrderCursors } from "../../record/ledger/order/order-cursor.ts";
import { type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import type { ClusterView } from "../rules/view.ts";

export interface SettlingParts {
  readonly clock: Pick<Clock, "after">;
  readonly view: () => ClusterView;
  readonly consumers: ConsumerTable;
  /** Returns a cursor from which a follower gets the same entries, whichever node goes. */
  readonly settle: (request: LagRequest, signal: AbortSignal) => Promise<string>;
  /** Returns the mark of the roster if every node is balanced in it. */
  readonly balancedAmong: () => string | undefined;
  /** Tells if other nodes have all that this one stores. */
  readonly hasHandedOver: () => Promise<boolean>;
}

const lookMs = 250;
const backoff = { firstMs: 500, maxMs: 30_000 };
const pageRows = 500;

export class ConsumerSettling {
  readonly #parts: SettlingParts;
  /** The roster in which all cursors were settled last. */
  #settledAmong: string | undefined;
  #isSettledToLeave = false;

  constructor(parts: SettlingParts) {
    this.#parts = parts;
  }

  /** True if this node is to leave, and no cursor needs it any more. */
  get isSettledToLeave(): boolean {
    return this.#isSettledToLeave;
  }

  start(): BackgroundJob {
    const run = async (signal: AbortSignal): Promise<number> => {
      await this.#look(signal);
      return lookMs;
    };
    return startJob({ clock: this.#parts.clock, firstDelayMs: lookMs, run, retry: { backoff } });
  }

  async #look(signal: AbortSignal): Promise<void> {
    const { balancedAmong, hasHandedOver } = this.#parts;
    const view = this.#parts.view();
    if (view.isLeaving(view.selfId)) {
      if (this.#isSettledToLeave || !(await hasHandedOver())) return;
      await this.#settleAll(signal, true);
      this.#isSettledToLeave = true;
      return;
    }
    this.#isSettledToLeave = false;
    const mark = balancedAmong();
    if (mark === undefined || mark === this.#settledAmong) return;
    const roster = view.roster();
    if (roster.length > 1 && roster.filter((nodeId) => view.isAlive(nodeId)).toSorted()[0] === view.selfId)
      await this.#settleAll(signal, false);
    this.#settledAmong = mark;
  }

  async #settleAll(signal: AbortSignal, isLeaving: boolean): Promise<void> {
    const { consumers, settle } = this.#parts;
    for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
      const page: ConsumerRow[] = await consumers.list({ startAfter, limit: pageRows });
      for (const row of page) {
        if (marksOf(row).length === 0) continue;
        const settled = { ...row, cursor: await settle(lagRequest(row), signal) };
        const isChanged = settled.cursor !== row.cursor;
        // A running worker has not heard of a cursor that was settled earlier either.
        if (!isChanged && !isLeaving) continue;
        const stored = await consumers.find(row.name);
        // A save or a deletion since then stands. The marker of a deletion may be gone already.
        if (isChanged && stored?.savedAtNs === row.savedAtNs)
          await consumers.change({ kind: "put", row: { ...settled, savedAtNs: row.savedAtNs + 1n } });
        if (isLeaving && stored !== undefined && hasOnlyAdvanced(row, stored))
          await this.#handToWorker({ ...settled, savedAtNs: stored.savedAtNs });
      }
      startAfter = page[pageRows - 1]?.name;
    }
  }

  /** A running worker with a backlog would overwrite the settled cursor, so it gets it as a reset. An operator's reset goes first. */
  async #handToWorker(settled: ConsumerRow): Promise<void> {
    const hasBacklog = marksOf(settled).some(({ handled }) => handled !== undefined);
    if (!hasBacklog || settled.name.startsWith(resetPrefix)) return;
    const { consumers } = this.#parts;
    const name = resetPrefix + settled.name;
    const reset = await consumers.find(name);
    if (reset?.isDeleted === false) return;
    const savedAtNs = (reset ?? settled).savedAtNs + 1n;
    await consumers.change({ kind: "put", row: { ...settled, name, savedAtNs } });
  }
}

/** Deleted consumers and those at the beginning have none, and a damaged cursor is refused anyway. */
function marksOf({ prefix, cursor }: ConsumerRow): NodeMark[] {
  return unlessThrown(() => new OrderCursors(prefix).parse(cursor, "cursor"), LedgerError) ?? [];
}

function hasOnlyAdvanced(before: ConsumerRow, after: ConsumerRow): boolean {
  const positions = new Map(marksOf(after).map(({ orderId, position }) => [orderId, position]));
  return (
    after.key === before.key &&
    after.prefix === before.prefix &&
    marksOf(before).every(({ orderId, position }) => (positions.get(orderId) ?? -1) >= position)
  );
}
