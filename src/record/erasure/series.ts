/**
 * Erasures that follow each other, and share one clean-up. Each is recorded and overwrites its entries at once, so their order
 * survives an interruption. Their records stay pending until the clean-up, which the background job does after a crash.
 *
 * @module
 */

import type { EntryReference } from "../../core/causes.ts";
import type { Clock } from "../../core/ports.ts";
import { fromStoreError } from "../ledger/store-failure.ts";
import { causeOf, type EraseInput, type EraseResult, type Erasures, type Recorded } from "./erasures.ts";

type Pending = EraseResult["pending"];

export interface SeriesParts extends Pick<Erasures, "record" | "confirm" | "finishEarlier"> {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Resolves when the entries of a record are overwritten. */
  overwrite(record: EntryReference, signal: AbortSignal): Promise<void>;
  /** Keeps the background job from the records of a context until that time, or until the result is disposed. */
  hold(contextId: string, untilMs: number): Disposable;
}

export interface CleanUpOutcome {
  /** The contexts whose erasure is not done, each with its newest record and the reasons. */
  readonly unfinished: ReadonlyMap<string, { readonly sequence: number; readonly pending: Pending }>;
  /** Why pending records of the store, which may be those of an earlier attempt, could not be carried out. */
  readonly earlierFailure: string | undefined;
}

/** A longer series cleans up at this interval, so that its caller sees progress. */
const dueMs = 10_000;
/** After so long the background job takes a record, in case its caller does not go on. */
const holdMs = 15_000;

export class ErasureSeries implements Pick<Erasures, "erase" | "record">, Disposable {
  readonly #parts: SeriesParts;
  /** The newest record of each context since the last clean-up. */
  #records = new Map<string, number>();
  #holds = new DisposableStack();
  #dueAtMs = Infinity;

  constructor(parts: SeriesParts) {
    this.#parts = parts;
  }

  /** True if indexes and files may still have something of its erasures. */
  get owesCleanUp(): boolean {
    return this.#records.size > 0;
  }

  get isCleanUpDue(): boolean {
    return this.#parts.clock.monotonicMs() >= this.#dueAtMs;
  }

  async record(input: EraseInput, signal: AbortSignal): Promise<Recorded> {
    const { contextId } = input;
    // The background job could otherwise take the record as soon as it is stored.
    const nowMs = this.#parts.clock.monotonicMs();
    this.#holds.use(this.#parts.hold(contextId, nowMs + holdMs));
    this.#dueAtMs = Math.min(this.#dueAtMs, nowMs + dueMs);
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

  /**
   * Carries out all pending records of the store, because no plan finds what an interrupted series has overwritten. Never rejects.
   * `signal` ends only the wait.
   */
  async cleanUp(signal: AbortSignal): Promise<CleanUpOutcome> {
    const records = this.#records;
    using _ = this.#holds;
    [this.#records, this.#holds, this.#dueAtMs] = [
      new Map<string, number>(),
      new DisposableStack(),
      Infinity,
    ];
    const earlierFailure = await this.#parts.finishEarlier(signal).then(() => undefined, causeOf);
    const unfinished = new Map<string, { sequence: number; pending: Pending }>();
    await Promise.all(
      Array.from(records, async ([contextId, sequence]) => {
        const pending = await this.#parts.confirm({ contextId, sequence }, signal);
        if (pending.length > 0) unfinished.set(contextId, { sequence, pending });
      }),
    );
    return { unfinished, earlierFailure };
  }

  /** Begins the clean-up that a caller who has left still owes. */
  [Symbol.dispose](): void {
    if (this.owesCleanUp) this.cleanUp(new AbortController().signal).catch(() => {});
    else this.#holds.dispose();
  }
}
