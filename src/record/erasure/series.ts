/**
 * Erasures that follow each other, and share one clean-up. Each is recorded and overwrites its entries at once, so their order
 * survives an interruption. Their records stay pending until the clean-up, which the background job does if the caller does not.
 *
 * @module
 */

import type { EntryReference } from "../../core/causes.ts";
import { fromStoreError } from "../ledger/store-failure.ts";
import type { EraseInput, EraseResult, Erasures, Recorded } from "./erasures.ts";

type Pending = EraseResult["pending"];

export interface SeriesParts extends Pick<Erasures, "record" | "confirm"> {
  /** Resolves when the entries of a record are overwritten. */
  overwrite(record: EntryReference, signal: AbortSignal): Promise<void>;
  /** Keeps the background job from the records of a context for a while, or until the result is disposed. */
  hold(contextId: string): Disposable;
}

export class ErasureSeries implements Pick<Erasures, "erase" | "record">, Disposable {
  readonly #parts: SeriesParts;
  /** The newest record of each context since the last clean-up. */
  #records = new Map<string, number>();
  #holds = new DisposableStack();

  constructor(parts: SeriesParts) {
    this.#parts = parts;
  }

  /** True if indexes and files may still have something of its erasures. */
  get owesCleanUp(): boolean {
    return this.#records.size > 0;
  }

  async record(input: EraseInput, signal: AbortSignal): Promise<Recorded> {
    const { contextId } = input;
    // The background job could otherwise take the record as soon as it is stored.
    this.#holds.use(this.#parts.hold(contextId));
    const recorded = await this.#parts.record(input, signal);
    this.#records.set(contextId, Math.max(recorded.recordSequence, this.#records.get(contextId) ?? 0));
    return recorded;
  }

  /** Resolves when no read gives the entries. The erasure is done only after `cleanUp`. */
  async erase(input: EraseInput, signal: AbortSignal): Promise<EraseResult> {
    const recorded = await this.record(input, signal);
    try {
      await this.#parts.overwrite({ contextId: input.contextId, sequence: recorded.recordSequence }, signal);
      return { ...recorded, pending: [] };
    } catch (error) {
      return { ...recorded, pending: [{ node: "", why: fromStoreError(error).message }] };
    }
  }

  /** Never rejects. Returns the contexts whose erasure is not done, with the reasons. */
  async cleanUp(signal: AbortSignal): Promise<Map<string, Pending>> {
    const records = this.#records;
    using _ = this.#holds;
    [this.#records, this.#holds] = [new Map<string, number>(), new DisposableStack()];
    const outcomes = await Promise.all(
      Array.from(records, async ([contextId, sequence]): Promise<[string, Pending]> => [
        contextId,
        await this.#parts.confirm({ contextId, sequence }, signal),
      ]),
    );
    return new Map(outcomes.filter(([, pending]) => pending.length > 0));
  }

  /** Leaves what it owes to the background job. */
  [Symbol.dispose](): void {
    this.#holds.dispose();
    this.#holds = new DisposableStack();
  }
}
