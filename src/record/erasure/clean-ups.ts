/**
 * The costly end of an erasure: indexes forget the overwritten entries, the files are wiped, and only then a record counts as done.
 * One clean-up runs at a time, and takes all records whose entries are overwritten by then.
 *
 * @module
 */

import type { LedgerCore } from "../ledger/ledger-core.ts";
import type { ErasureStep } from "../ledger/store-port.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { DerivedData, SequenceRange } from "./derived-data.ts";

/** A record whose entries were overwritten. */
export interface Pass {
  readonly done: ErasureStep;
  /** Undefined if the record erases nothing. */
  readonly erased?: SequenceRange;
  /** False once a repair, a fork or a load may have changed them. */
  holds(): boolean;
}

export interface CleanUpParts extends Pick<LedgerCore, "store" | "repairOrder"> {
  /** Undefined for a store that has no indexes. */
  readonly derived?: DerivedData;
}

/** The store keeps a record pending until its clean-up, so a crash loses nothing of this. */
export class CleanUps {
  readonly #parts: CleanUpParts;
  /** Each with the pin of its context, without which `holds` would not see a change. */
  readonly #waiting = new Map<Pass, Disposable>();
  /** By the name of their record. */
  readonly #named = new Map<string, Pass>();
  readonly #failures = new WeakMap<Pass, unknown>();
  readonly #runNext = singleFlight(() => this.#run());

  constructor(parts: CleanUpParts) {
    this.#parts = parts;
  }

  /** Returns the pass of a record that waits for its clean-up, if its entries are still overwritten. */
  waiting(name: string): Pass | undefined {
    const pass = this.#named.get(name);
    return pass?.holds() === true ? pass : undefined;
  }

  add(name: string, pass: Pass, pin: Disposable): void {
    this.#waiting.set(pass, pin);
    this.#named.set(name, pass);
  }

  /** Resolves after a clean-up that began after this call. Rejects if that has failed to wipe, or any has failed for one of the passes. */
  async finish(passes: readonly Pass[]): Promise<void> {
    await this.#runNext();
    const failed = passes.find((pass) => this.#failures.has(pass));
    if (failed !== undefined) throw this.#failures.get(failed);
  }

  async #run(): Promise<void> {
    const passes = [...this.#waiting.keys()];
    const fail = (error: unknown): void => passes.forEach((pass) => this.#failures.set(pass, error));
    try {
      // After a failure of an index the files are wiped all the same, and the records stay pending.
      const isForgotten = passes.length > 0 && (await this.#forget(passes).then(() => true, fail));
      await this.#parts.store.wipe();
      if (isForgotten === true) await this.#markDone(passes);
    } catch (error) {
      fail(error);
      throw error;
    } finally {
      this.#remove(passes);
    }
  }

  async #forget(passes: readonly Pass[]): Promise<void> {
    await this.#parts.derived?.forget(() =>
      passes.flatMap((pass) => (pass.holds() ? (pass.erased ?? []) : [])),
    );
  }

  /** The record of a pass that no longer holds stays pending, and is carried out again. */
  #markDone(passes: readonly Pass[]): Promise<void> {
    return this.#parts.repairOrder.between(async () => {
      const steps = passes.filter((pass) => pass.holds()).map(({ done }) => done);
      if (steps.length > 0) await this.#parts.store.erase(steps);
    });
  }

  #remove(passes: readonly Pass[]): void {
    for (const pass of passes) {
      this.#waiting.get(pass)?.[Symbol.dispose]();
      this.#waiting.delete(pass);
    }
    for (const [name, pass] of this.#named) if (!this.#waiting.has(pass)) this.#named.delete(name);
  }
}
