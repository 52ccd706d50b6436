/**
 * Decides when a scan looks its candidates up: once reading on would cost more than the look-up. So a small selection, or a page
 * that fills at once, never pays for one.
 *
 * @module
 */

import type { Located } from "../../indexes/search/index-port.ts";
import { CandidateSet } from "./candidate-set.ts";
import type { ScanSlot } from "./scan-slot.ts";

export interface CandidateLookUp {
  /** It takes about as long as reading this many entries. */
  readonly costEntries: number;
  /** Returns undefined if all entries must be read. */
  locate(): Promise<Located | undefined>;
}

export class Narrowing {
  readonly #lookUp: CandidateLookUp;
  readonly #slot: ScanSlot;
  #entries = 0;
  #candidates: Promise<CandidateSet | undefined> | undefined;

  constructor(lookUp: CandidateLookUp, slot: ScanSlot) {
    this.#lookUp = lookUp;
    this.#slot = slot;
  }

  /** Takes the work that the scan is about to do. Returns undefined if it must do all of that. */
  async before(entries: number): Promise<CandidateSet | undefined> {
    this.#entries += entries;
    if (this.#entries >= this.#lookUp.costEntries) this.#candidates ??= this.#locate();
    return await this.#candidates;
  }

  async #locate(): Promise<CandidateSet | undefined> {
    const located = await this.#lookUp.locate();
    return located && (await CandidateSet.of(located, this.#slot));
  }
}
