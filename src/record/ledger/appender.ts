/**
 * The way of an append into the queue: checked, in order of arrival per context, with retries of
 * the same idempotency key recognised.
 *
 * @module
 */

import { gauge } from "../../core/memory-gauge.ts";
import { ChurnMap } from "../../core/churn-map.ts";
import { idempotentId } from "../../core/entry-id.ts";
import type { CheckedInput } from "../../core/validate.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { type Appended, AppendUnit, type Slot, storedSlot, withCopies } from "./append-unit.ts";
import type { Committer } from "./committer.ts";
import type { ContextState, ContextTable, Reservation } from "./context-state.ts";
import { PendingLeaves } from "./pending-leaves.ts";
import type { Origin } from "./plan-entries.ts";
import { isQueueCrowded, QueueShares } from "./queue-shares.ts";
import { fromStoreError } from "./store-failure.ts";
import type { Store, StoredEntry } from "./store-port.ts";

interface Waiting {
  readonly inputs: readonly CheckedInput[];
  readonly resolve: (appended: Appended[]) => void;
  readonly reject: (error: Error) => void;
}

export class Appender {
  readonly #contexts: ContextTable;
  readonly #committer: Committer;
  readonly #store: Store;
  readonly #origin: Origin;
  readonly #leaves: PendingLeaves;
  /** By context, while the store is read for some of its appends: the later ones, oldest first. */
  readonly #waiting = new ChurnMap<string, Waiting[]>();
  /** What they hold of the queue's bounds. */
  #waitingEntries = 0;
  #waitingBytes = 0;
  readonly #shares = new QueueShares();

  constructor(parts: { contexts: ContextTable; committer: Committer; store: Store; origin: Origin }) {
    this.#contexts = parts.contexts;
    this.#committer = parts.committer;
    this.#store = parts.store;
    this.#origin = parts.origin;
    this.#leaves = new PendingLeaves(parts.origin.hasher);
  }

  /**
   * Appends checked inputs to one context, all or none, and resolves when they are on disk. Rejects
   * with LedgerError. Calls for one context take effect in the order they were made.
   */
  append(contextId: string, inputs: readonly CheckedInput[], holder?: Holder): Promise<Appended[]> {
    const { queued } = this.#committer;
    const entries = queued.entries + this.#waitingEntries;
    const bytes = queued.bytes + this.#waitingBytes;
    const ownBytes = bytesOf(inputs);
    if (!gauge.hasRoom(ownBytes, "alone")) return Promise.reject(gauge.exceeded());
    if (!isQueueCrowded(entries + inputs.length, bytes + ownBytes)) return this.#append(contextId, inputs);
    try {
      const release = this.#shares.take(
        holder,
        { entries: inputs.length, bytes: ownBytes },
        { entries, bytes },
      );
      const appending = this.#append(contextId, inputs);
      appending.then(release, release);
      return appending;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #append(contextId: string, inputs: readonly CheckedInput[]): Promise<Appended[]> {
    return new Promise((resolve, reject) => {
      const waiting = this.#waiting.get(contextId);
      const state = this.#contexts.peek(contextId);
      if (state !== undefined) state.wasUsed = true;
      const isReady =
        waiting === undefined && state !== undefined && !needsHead(state) && !inputs.some(hasKnownId);
      if (isReady) {
        state.catchUp();
        return this.#enqueue(state, { inputs, resolve, reject }, undefined);
      }
      this.#waitingEntries += inputs.length;
      this.#waitingBytes += bytesOf(inputs);
      const one = { inputs: inputs.map((input) => this.#identified(contextId, input)), resolve, reject };
      if (waiting === undefined) this.#admit(contextId, state, one).catch(reportError);
      else waiting.push(one);
    });
  }

  /** An append waits here no more: it is answered, or about to be queued. */
  #release({ inputs }: Waiting): void {
    this.#waitingEntries -= inputs.length;
    this.#waitingBytes -= bytesOf(inputs);
  }

  /** Queues `first`, and then what comes to wait behind it, in order, until nothing waits. Never rejects. */
  async #admit(contextId: string, cached: ContextState | undefined, first: Waiting): Promise<void> {
    const later: Waiting[] = [];
    this.#waiting.set(contextId, later);
    let state = cached;
    for (
      let group: Waiting[] | undefined = [first];
      group;
      group = later.length > 0 ? later.splice(0) : undefined
    ) {
      try {
        state ??= await this.#contexts.cached(contextId);
        state.pins += 1;
        try {
          if (needsHead(state)) await this.#contexts.refresh(state);
          state.catchUp();
          await this.#admitGroup(state, group);
        } finally {
          state.pins -= 1;
        }
      } catch (cause) {
        for (const waiting of group) {
          this.#release(waiting);
          waiting.reject(fromStoreError(cause));
        }
      }
    }
    this.#waiting.delete(contextId);
  }

  async #admitGroup(state: ContextState, group: readonly Waiting[]): Promise<void> {
    const ids = distinctIds(group);
    // Ids that are pending now, and committed by the time they are looked at, are found by the
    // reservation; ids committed before are found in the store.
    const pending = reservationsOf(state, ids);
    let stored = noEntries;
    // What is found holds only as long as nothing but the queue adds to the context.
    for (let isCertain = ids.length === 0; !isCertain;) {
      const unsettled = state.publishing ?? state.rebasing;
      if (unsettled !== undefined) await unsettled;
      // Entries that are not committed yet are found too: a retry must not become another.
      const { rebases, local } = state;
      stored = local === undefined ? noEntries : await this.#store.findByIds(local.log, ids);
      const isSettled = state.publishing === undefined && state.rebasing === undefined;
      isCertain = isSettled && state.rebases === rebases && state.local?.log === local?.log;
    }
    for (const waiting of group) this.#decide(state, waiting, pending, stored);
  }

  /** Answers an append that only repeats visible entries, and queues any other. */
  #decide(
    state: ContextState,
    waiting: Waiting,
    pending: ReadonlyMap<string, Reservation> | undefined,
    stored: ReadonlyMap<string, StoredEntry>,
  ): void {
    this.#release(waiting);
    try {
      const slots = waiting.inputs.some(hasKnownId)
        ? waiting.inputs.map((input): Slot => {
            const { id } = input;
            if (id === undefined) return { kind: "new", input };
            const reservation = state.reservationOf(id) ?? pending?.get(id);
            if (reservation?.failed === false) return { kind: "pending", input, reservation };
            const found = stored.get(id);
            return found === undefined
              ? { kind: "new", input }
              : storedSlot(state, found, input, this.#origin);
          })
        : undefined;
      const known = slots && allStored(slots, state.head?.latest ?? 0);
      if (known === undefined) this.#enqueue(state, waiting, slots);
      else waiting.resolve(known.map((one) => withCopies(one, state, this.#origin)));
    } catch (error) {
      waiting.reject(fromStoreError(error));
    }
  }

  #enqueue(
    state: ContextState,
    { inputs, resolve, reject }: Waiting,
    slots: readonly Slot[] | undefined,
  ): void {
    try {
      this.#committer.enqueueAdmitted(
        new AppendUnit({ state, inputs, slots, origin: this.#origin, leaves: this.#leaves, resolve, reject }),
      );
    } catch (error) {
      reject(fromStoreError(error));
    }
  }

  /** Returns the input with the id that its idempotency key gives it. */
  #identified(contextId: string, input: CheckedInput): CheckedInput {
    const { key, payload, metadata, receivedLamport, idempotencyKey, bytes } = input;
    if (idempotencyKey === "" || input.id !== undefined) return input;
    const id = idempotentId(contextId, idempotencyKey, this.#origin.hasher);
    return { key, payload, metadata, receivedLamport, idempotencyKey, bytes, id };
  }
}

const noEntries: ReadonlyMap<string, StoredEntry> = new Map();

function distinctIds(group: readonly Waiting[]): readonly string[] {
  const ids: string[] = [];
  for (const { inputs } of group) for (const { id } of inputs) if (id !== undefined) ids.push(id);
  return ids.length > 1 ? [...new Set(ids)] : ids;
}

/** Returns the reservations that a context has for any of `ids`; undefined if it has none. */
function reservationsOf(state: ContextState, ids: readonly string[]): Map<string, Reservation> | undefined {
  let found: Map<string, Reservation> | undefined;
  for (const id of ids) {
    const reservation = state.reservationOf(id);
    if (reservation !== undefined) (found ??= new Map()).set(id, reservation);
  }
  return found;
}

/** Returns the answers if all of them are entries that readers can see. */
function allStored(slots: readonly Slot[], latest: number): Appended[] | undefined {
  const answers: Appended[] = [];
  for (const slot of slots) {
    if (slot.kind !== "stored" || slot.appended.sequence > latest) return undefined;
    answers.push(slot.appended);
  }
  return answers;
}

/** Reading a head costs less than a commit that is refused. */
function needsHead({ isBehind, queuedUnits }: ContextState): boolean {
  return isBehind && queuedUnits === 0;
}

function bytesOf(inputs: readonly CheckedInput[]): number {
  let bytes = 0;
  for (const input of inputs) bytes += input.bytes;
  return bytes;
}

function hasKnownId(input: CheckedInput): boolean {
  return input.idempotencyKey !== "" || input.id !== undefined;
}
