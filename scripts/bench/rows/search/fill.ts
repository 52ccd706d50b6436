import type { Cause } from "../../../../src/core/causes.ts";
import { checkAppend, withStoredCauses } from "../../../../src/core/validate.ts";
import { ContextState } from "../../../../src/record/ledger/context-state.ts";
import { type Origin, planEntries } from "../../../../src/record/ledger/plan-entries.ts";
import type { HeadChange, NewRow, OpenStore } from "../../../../src/record/ledger/store-port.ts";
import { fillOrigin, openStore } from "../../run/fill-contexts.ts";

/** Writes messages straight into a store, one for each context in every commit, so that the contexts are interleaved. */
export class InterleavedFill implements AsyncDisposable {
  readonly #store: OpenStore;
  readonly #origin: Origin;
  readonly #states: readonly ContextState[];
  #writing: Promise<unknown> = Promise.resolve();

  static async open(directory: string, contextIds: readonly string[]): Promise<InterleavedFill> {
    const store = await openStore(directory);
    return new InterleavedFill(store, await fillOrigin(store), contextIds);
  }

  private constructor(store: OpenStore, origin: Origin, contextIds: readonly string[]) {
    this.#store = store;
    this.#origin = origin;
    this.#states = contextIds.map((contextId) => new ContextState(contextId, undefined));
  }

  /**
   * Takes a message for each context, and their causes by context. Returns the new entries when their commit has begun, so that the
   * next one is planned while it is written.
   */
  async add(messages: readonly object[], causes?: ReadonlyMap<string, readonly Cause[]>): Promise<Cause[]> {
    const payloads = messages.map((message) => Buffer.from(JSON.stringify(message)));
    return await this.addPayloads(0, payloads, causes);
  }

  /** Like `add`, with one payload for each context from the index `first` on. */
  async addPayloads(
    first: number,
    payloads: readonly Uint8Array[],
    causes?: ReadonlyMap<string, readonly Cause[]>,
  ): Promise<Cause[]> {
    const added: Cause[] = [];
    const rows: NewRow[] = [];
    const heads: HeadChange[] = [];
    for (const [index, payload] of payloads.entries()) {
      const state = this.#states[first + index];
      if (state === undefined) throw new Error("there are more payloads than contexts");
      const input = checkAppend({
        key: "message",
        payload,
        metadata: [],
        receivedLamport: 0n,
        idempotencyKey: "",
        causes: causes?.get(state.id),
      });
      const from = state.planned;
      const entries = planEntries(state, [withStoredCauses(input)], this.#origin);
      const to = state.planned;
      if (to === undefined) throw new Error("a context with entries has a head");
      heads.push({ contextId: state.id, from, to });
      for (const { sequence, key, contentHash, wire } of entries) {
        rows.push({ log: to.log, sequence, key, contentHash, wire, findableId: undefined });
        added.push({ contextId: state.id, sequence, contentHash });
      }
    }
    await this.#writing;
    this.#writing = this.#store.commit({ rows, heads });
    return added;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.#writing;
    } finally {
      await this.#store.close();
    }
  }
}
