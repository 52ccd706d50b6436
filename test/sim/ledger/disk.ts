import type { Database } from "bun:sqlite";
import { unhex } from "../../../src/core/hex.ts";
import type { Commit, CommitOutcome } from "../../../src/record/ledger/store-port.ts";
import type { LastingStore } from "../../../src/record/store/replaceable-store.ts";
import { createMemoryDatabase } from "../../support/memory-store.ts";
import type { SeededRandom } from "../harness/seeded-random.ts";
import type { Process } from "./process.ts";
import { currentProgram, type Program } from "./program.ts";

/** A disk: it outlives the processes that use it. */
export class Disk {
  readonly #db: Database;
  /** The last one that has used the disk, and its store. */
  #program: Program = currentProgram;
  #store: LastingStore;
  readonly #random: SeededRandom;
  /** Contexts that were ever written, to find what a crash left. */
  readonly #contextIds = new Set<string>();
  /** Nothing can be written. */
  isFull = false;
  /** Added to the time of each commit. */
  extraCommitMs = 0;
  /** How many have reached the disk. */
  commits = 0;

  constructor(nodeId: string, random: SeededRandom) {
    this.#db = createMemoryDatabase(unhex(nodeId));
    this.#store = this.#createStore();
    this.#random = random;
  }

  /** Opens the store for a new process; what an earlier one has under way is written or lost, and nobody is told. */
  async open(process: Process, program: Program): Promise<LastingStore> {
    if (program !== this.#program) {
      this.#program = program;
      this.#store = this.#createStore();
    }
    for (const contextId of this.#contextIds) {
      const head = await this.#store.head(contextId);
      if (head !== undefined) while (await this.#store.discard(head.log, head.latest));
    }
    return new Proxy(this.#store, {
      get: (store, name) => {
        if (name === "commit") return (commit: Commit) => this.#commit(commit, process);
        const value: unknown = Reflect.get(store, name);
        if (typeof value !== "function") return value;
        return (...args: unknown[]) => {
          if (!process.isAlive) return new Promise(() => {});
          if (name === "erase" && this.isFull)
            return Promise.reject(new this.#program.StoreError("full", "the disk is full"));
          return Reflect.apply(value, store, args) as unknown;
        };
      },
    });
  }

  /** What is on the disk, whoever runs. */
  get contents(): LastingStore {
    return this.#store;
  }

  #createStore(): LastingStore {
    const { storeOn, ClusterWriter } = this.#program;
    return storeOn(this.#db, (db) => new ClusterWriter(db));
  }

  async #commit(commit: Commit, process: Process): Promise<CommitOutcome> {
    if (!process.isAlive) return await new Promise(() => {});
    if (this.isFull) throw new this.#program.StoreError("full", "the disk is full");
    // A crash in the middle: the record has reached the disk when it comes, or not.
    await process.sleep(this.#random.between(0.1, 2) + this.extraCommitMs);
    for (const { contextId } of commit.heads) this.#contextIds.add(contextId);
    const outcome = await this.#store.commit(commit);
    this.commits += 1;
    await process.sleep(this.#random.between(0, 0.5));
    return outcome;
  }
}
