/**
 * What was queued for a context that another writer has changed waits here, until it can be planned on the new head.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import type { Unit } from "./commit-unit.ts";
import type { ContextState, HeadObserver } from "./context-state.ts";
import { fromStoreError } from "./store-failure.ts";
import type { Head, OtherWriters, Store, StoredEntry } from "./store-port.ts";

export interface RebaserParts {
  readonly store: Pick<Store, "head" | "findByIds">;
  readonly others: OtherWriters | undefined;
  readonly observer: HeadObserver;
  /** Takes back the units of one context, planned and in their order. */
  readonly requeue: (units: readonly Unit[]) => void;
  readonly fail: (unit: Unit, error: LedgerError) => void;
}

export class Rebaser {
  readonly #parts: RebaserParts;
  readonly #held = new Map<ContextState, { readonly units: Unit[]; readonly done: Promise<void> }>();

  constructor(parts: RebaserParts) {
    this.#parts = parts;
  }

  /** Resolves when one of the contexts that wait is done; undefined if none waits. */
  get next(): Promise<void> | undefined {
    return this.#held.values().next().value?.done;
  }

  /** Takes a unit if others of its context wait, which it must not overtake. */
  joins(unit: Unit): boolean {
    const held = unit.state === undefined ? undefined : this.#held.get(unit.state);
    held?.units.push(unit);
    return held !== undefined;
  }

  /** Takes the units of the `moved` contexts, and returns the others. */
  take(units: readonly Unit[], moved: ReadonlySet<ContextState>): Unit[] {
    return units.filter((unit) => {
      const { state } = unit;
      if (state === undefined || !moved.has(state)) return true;
      if (!this.joins(unit)) {
        const waiting = [unit];
        this.#held.set(state, { units: waiting, done: this.#rebase(state, waiting) });
      }
      return false;
    });
  }

  /** Never rejects. */
  async #rebase(state: ContextState, units: readonly Unit[]): Promise<void> {
    const { store, others, observer, fail } = this.#parts;
    const lookedUp = Promise.withResolvers<void>();
    try {
      const known = state.head;
      state.conflicts += 1;
      const head = await (others?.takeTurn(state.id, state.conflicts) ?? store.head(state.id));
      state.learn(head, known, observer);
      state.rebasing = lookedUp.promise;
      const ids = units.flatMap((unit) => unit.newIds?.() ?? []);
      const stored =
        head === undefined || ids.length === 0 ? undefined : await store.findByIds(head.log, ids);
      this.#held.delete(state);
      this.#plan(state, units, head, stored);
    } catch (cause) {
      this.#held.delete(state);
      for (const unit of units) fail(unit, fromStoreError(cause));
    } finally {
      state.rebasing = undefined;
      lookedUp.resolve();
    }
  }

  #plan(
    state: ContextState,
    units: readonly Unit[],
    head: Head | undefined,
    stored: ReadonlyMap<string, StoredEntry> | undefined,
  ): void {
    const { others, requeue, fail } = this.#parts;
    state.baseOn(head);
    const planned = units.filter((unit) => {
      try {
        if (stored !== undefined && stored.size > 0) unit.found?.(stored);
        unit.plan();
        return true;
      } catch (cause) {
        fail(unit, fromStoreError(cause));
        return false;
      }
    });
    if (state.planned === head) {
      state.conflicts = 0;
      others?.passTurn(state.id);
    }
    requeue(planned);
  }
}
