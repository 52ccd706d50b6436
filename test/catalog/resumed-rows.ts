/**
 * The rows of one running chat, as the catalog reads them and from the start.
 *
 * @module
 */

import { expect } from "bun:test";
import { readRow, type RowReading } from "../../src/indexes/catalog/read-row.ts";
import { KeptReaders } from "../../src/readers/kept-readers.ts";
import type { ReadingCall } from "../../src/readers/ledger-port.ts";
import { LedgerClock } from "../support/ledger-clock.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import type { Arrival } from "./arrivals.ts";
import { callOn, storeEntries } from "./entries-call.ts";

export class Rows {
  readonly clock = new LedgerClock();
  readonly ledger = ledgerWorld({ clock: this.clock }).ledger;
  readonly readers = new KeptReaders();
  readonly call: ReadingCall = callOn(this.ledger, { readers: this.readers });
  readonly #id: string;

  constructor(id: string) {
    this.#id = id;
  }

  get hasPoint(): boolean {
    return this.readers.resumePoints.get(this.#id) !== undefined;
  }

  async add(piece: readonly Arrival[]): Promise<void> {
    const byContext = Map.groupBy(piece, ([contextId]) => contextId);
    await storeEntries(
      this.ledger,
      Array.from(byContext, ([contextId, own]) => [contextId, own.map(([, entry]) => entry)]),
    );
  }

  read(): Promise<RowReading> {
    return readRow(this.call, this.#id);
  }

  /** Returns the cause if it has begun at the first entry. */
  async expectFreshRow(when = ""): Promise<RowReading["startCause"]> {
    const hadPoint = this.hasPoint;
    const { row, ownsMembers, startCause } = await this.read();
    // Without a point it has the kept readers, which `growing-chats.test.ts` compares.
    if (hadPoint) {
      const fresh = await readRow(callOn(this.ledger), this.#id);
      expect({ row, ownsMembers }, when).toEqual({ row: fresh.row, ownsMembers: fresh.ownsMembers });
    }
    return startCause;
  }

  /** Ends the pause after a point that has not fitted. */
  async expectFreshRowAndRetry(when: string): Promise<void> {
    await this.expectFreshRow(when);
    if (!this.hasPoint) this.readers.resumePoints.clear();
  }
}
