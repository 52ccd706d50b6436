import { expect } from "bun:test";
import type { LedgerClient, NewEntry } from "../../../src/client/index.ts";
import { modelPrefix } from "../../conversations/erasure-model.ts";
import type { SeededRandom } from "../../sim/harness/seeded-random.ts";

export const notesPrefix = `${modelPrefix}notes/`;
const contexts = ["a", "b", "ü @2"].map((name) => `${notesPrefix}${name}`);

export interface Note {
  readonly context: string;
  readonly sequence: bigint;
  /** No other note has its word or its amount. */
  readonly payload: { readonly word: string; readonly amount: number; readonly text: string };
}

/** An erasure that the model has taken in, and that the ledger has yet to get. */
export interface PlannedErasure {
  /** No other entry has them. */
  readonly words: readonly string[];
  /** Tells if the ledger calls it done. May throw IncompleteErasureError instead. */
  readonly send: (client: LedgerClient) => Promise<boolean>;
}

/** Plain entries in a few contexts, which are appended and erased by their sequences. */
export class Notes {
  /** Those that the ledger must have, in the order of their appends. */
  kept: readonly Note[] = [];
  readonly #random: SeededRandom;
  readonly #client: LedgerClient;
  #written = 0;

  constructor(random: SeededRandom, client: LedgerClient) {
    this.#random = random;
    this.#client = client;
  }

  /** Appends a batch to each context, all at once. */
  async append(): Promise<void> {
    const batches = await Promise.all(contexts.map((context) => this.#appendBatch(context)));
    this.kept = [...this.kept, ...batches.flat()];
  }

  /** Sends an earlier append again, which its idempotency key must keep out. */
  async retry(): Promise<void> {
    const { context, sequence, payload } = this.#random.pick(this.kept);
    const { duplicate, entry } = await this.#client.append(context, entryOf(payload));
    expect({ duplicate, sequence: entry.sequence }, `the retry of ${payload.word}`).toEqual({
      duplicate: true,
      sequence,
    });
  }

  /** Chooses a range, or sometimes a whole context. */
  async planErasure(): Promise<PlannedErasure> {
    if (this.kept.length === 0) await this.append();
    const { context, sequence: from } = this.#random.pick(this.kept);
    const ofContext = this.kept.filter((note) => note.context === context);
    const isWhole = this.#random.chance(0.25);
    const erased = isWhole
      ? ofContext
      : ofContext.filter(({ sequence }) => sequence >= from).slice(0, 1 + this.#random.below(3));
    const range = isWhole ? "all" : { from, to: erased.at(-1)?.sequence ?? from };
    this.kept = this.kept.filter((note) => !erased.includes(note));
    return {
      words: erased.map(({ payload }) => payload.word),
      send: async (client) => (await client.erase(context, range)).pending.length === 0,
    };
  }

  async #appendBatch(context: string): Promise<Note[]> {
    const payloads = Array.from({ length: 1 + this.#random.below(3) }, () => {
      const amount = (this.#written += 1);
      // Both stores compress long entries.
      return { word: `note${amount}x`, amount, text: "invoice ".repeat(this.#random.chance(0.1) ? 1000 : 1) };
    });
    const { receipts } = await this.#client.appendBatch(context, payloads.map(entryOf));
    return payloads.map((payload, at) => ({ context, sequence: receipts[at]?.sequence ?? 0n, payload }));
  }
}

function entryOf(payload: Note["payload"]): NewEntry {
  return { key: "note", payload, idempotencyKey: payload.word };
}
