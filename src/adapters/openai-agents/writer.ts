/**
 * Changes the history of a session, whole or not at all.
 *
 * The idempotency key of a marker names the marker before it. So the ledger accepts only one of the markers that follow from the same
 * state, and the other writers read again.
 *
 * @module
 */

import { type LedgerClient, type LedgerEntry, readFailure } from "../../client/index.ts";
import { limits } from "../limits.ts";
import { sleep } from "../sleep.ts";
import { utf8Length } from "../text.ts";
import type { Head, History } from "./history.ts";
import { type EncodedItem, type Marker, markerKey, type Operation, ownSdk, type Range } from "./layout.ts";

/** The waits for another writer's marker double up to this one: about 30 s in all. */
const waitMsMax = 16_384;

export interface Change {
  readonly kind: Marker["kind"];
  /** The newest sequence that the change is based on. */
  readonly through: number;
  readonly removes?: readonly LedgerEntry[] | "all";
  readonly adds?: readonly EncodedItem[];
  readonly operation?: Operation;
}

export class Writer {
  readonly #ledger: LedgerClient;
  readonly #contextId: string;
  readonly #history: History;

  constructor(ledger: LedgerClient, contextId: string, history: History) {
    this.#ledger = ledger;
    this.#contextId = contextId;
    this.#history = history;
  }

  async add(items: readonly EncodedItem[]): Promise<void> {
    const bytes = items.reduce((sum, { payload }) => sum + utf8Length(payload), 0);
    // Within these limits no item is split, and all fit in one batch.
    if (items.length <= limits.batchEntriesMax && bytes <= limits.payloadBytesMax)
      await this.#put(items, { sdk: ownSdk });
    else await this.changeAtEnd({ kind: "add", adds: items });
  }

  /** Makes a change that does not depend on the items of the history. */
  async changeAtEnd(change: Omit<Change, "through">): Promise<void> {
    await this.change(async (head) => ({ ...change, through: (await this.#history.tail(head, 0)).through }));
  }

  /** Makes the change that `plan` returns, if any. Calls `plan` again whenever the history may have changed. */
  async change(plan: (head: Head) => Promise<Change | undefined>): Promise<void> {
    let staged: readonly EncodedItem[] = [];
    let ranges: Range[] = [];
    for (;;) {
      const head = await this.#history.head();
      const change = await plan(head);
      if (change === undefined) return;
      const { adds = [], removes = [], ...fields } = change;
      if (adds.length !== staged.length || adds.some(({ payload }, at) => payload !== staged[at]?.payload)) {
        staged = adds;
        ranges = await this.#put(adds, { sdk: ownSdk, staged: "true" });
        continue;
      }
      const marker: Marker = {
        ...fields,
        start: removes === "all" ? change.through : head.start,
        removes: removes === "all" ? [] : removes.map(({ sequence }) => Number(sequence)),
        adds: ranges,
      };
      if (await this.#appendMarker(marker, head)) return;
    }
  }

  async #put(items: readonly EncodedItem[], metadata: Record<string, string>): Promise<Range[]> {
    const values = items.map((item) => ({ ...item, metadata }));
    const ranges: [number, number][] = [];
    for (const receipt of await this.#ledger.putBatch(this.#contextId, values)) {
      const sequence = Number(receipt.sequence);
      const last = ranges.at(-1);
      if (last?.[1] === sequence - 1) last[1] = sequence;
      else ranges.push([sequence, sequence]);
    }
    return ranges;
  }

  /** Returns false if another writer's marker follows the head already. */
  async #appendMarker(marker: Marker, head: Head): Promise<boolean> {
    // Without the id, the ledger would take the equal marker of another writer for a retry.
    const payload = { ...marker, id: crypto.randomUUID() };
    let previous = BigInt(head.sequence);
    for (let waitMs = 1; waitMs <= waitMsMax;) {
      try {
        const { duplicate, entry } = await this.#ledger.append(this.#contextId, markerKey, payload, {
          idempotencyKey: `marker-after:${previous}`,
        });
        // An erased marker keeps its idempotency key, and answers any payload as a duplicate.
        if (!duplicate || entry.erased === undefined) return true;
        previous = entry.sequence;
      } catch (error) {
        if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
        // The other marker cannot be read before it is committed.
        await sleep(waitMs);
        if ((await this.#history.head()).sequence !== head.sequence) return false;
        waitMs *= 2;
      }
    }
    throw new Error(
      `an entry of ${this.#contextId} has the idempotency key marker-after:${previous}, but is not committed or not a marker: try again, or erase that entry`,
    );
  }
}
