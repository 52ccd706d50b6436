/**
 * Verifies the data directory of a stopped node, or a database: every context, the log of logs, and what they say of each other.
 * Writes nothing there.
 *
 * @module
 */

import type { ConsumerRow } from "../../core/consumer.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { LedgerError } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { OrderCursors } from "../ledger/order/order-cursor.ts";
import { orderFault } from "./order-audit.ts";
import { readHeadRecord } from "./read-head-record.ts";
import { bareVerification, type Verification } from "./verification.ts";
import { verifyHeadLeaves } from "./verify-head-leaves.ts";
import {
  type Head,
  nodeLogId,
  type ReadRange,
  type StoredContext,
  StoreError,
  type WholeStore,
} from "../ledger/store-port.ts";
import { signedHeadOf } from "../proofs/checkpoints.ts";
import type { DataLog, DataStep } from "../proofs/integrity.ts";
import { firstGeneration } from "../../core/tlog/origin.ts";
import { type OfflineStore, openOfflineStore } from "../store/offline-store.ts";

const contextsPerPage = 256;
const theFile: DataLog = { kind: "file" };

/** Yields what is found in a directory. Throws StoreOpenError if it is no ledger's, or in use. */
export async function* verifyData(directory: string, hasher: Hasher): AsyncGenerator<DataStep, void> {
  using store = openOfflineStore(directory);
  yield* verifyStore(store, hasher, store);
}

/** Yields what is found in a store. Unless it is a `file`, it may grow meanwhile. */
export async function* verifyStore(
  store: WholeStore,
  hasher: Hasher,
  file?: OfflineStore,
): AsyncGenerator<DataStep, void> {
  const verification = new DataVerification(store, hasher);
  let damaged = 0;
  for await (const step of verification.steps(file)) {
    if (step.kind === "damage") damaged += 1;
    yield step;
  }
  const { contexts, entries } = verification.sums;
  yield { kind: "result", contexts, entries, damaged };
}

function consumerFault({ name, prefix, cursor }: ConsumerRow): string | undefined {
  try {
    if (cursor !== "") new OrderCursors(prefix).parse(cursor, "its cursor");
    return undefined;
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    return `the consumer ${JSON.stringify(name)} is damaged: ${error.message}; delete it, and it gets all entries again`;
  }
}

class DataVerification {
  /** Of the contexts that were read. */
  readonly sums = { contexts: 0, entries: 0, bytes: 0 };
  readonly #store: WholeStore;
  readonly #hasher: Hasher;
  readonly #verification: Verification;
  #total = 0;
  #verified = 0;

  constructor(store: WholeStore, hasher: Hasher) {
    this.#store = store;
    this.#hasher = hasher;
    this.#verification = bareVerification(store, hasher);
  }

  /** Yields all but the result, and adds up what it reads. */
  async *steps(file: OfflineStore | undefined): AsyncGenerator<DataStep, void> {
    const { sums } = this;
    const nodeHead = yield* this.#tried(theFile, () => this.#store.head(nodeLogId));
    const totals = yield* this.#tried(theFile, () => this.#store.totals());
    this.#total = (totals?.entries ?? 0) + (nodeHead?.latest ?? 0);
    yield { kind: "progress", verified: 0, total: this.#total };
    const faults = yield* this.#tried(theFile, () => this.#store.faults());
    for (const detail of faults ?? []) yield { kind: "damage", log: theFile, sequence: 0, detail };
    const unlisted = yield* this.#contexts(nodeHead);
    if (unlisted !== undefined) yield { kind: "damage", log: theFile, sequence: 0, detail: unlisted };
    yield* this.#log({ kind: "node" }, nodeLogId);
    yield* this.#strayLeaves(nodeHead);
    yield* this.#straySignatures();
    if (file?.hasOrder === true) yield* this.#orderAndConsumers(file);
    for (const name of ["contexts", "entries", "bytes"] as const) {
      if (file === undefined || totals === undefined || totals[name] === sums[name]) continue;
      const detail = `the sum kept of all ${name} is ${totals[name]}, and there are ${sums[name]}`;
      yield { kind: "damage", log: theFile, sequence: 0, detail };
    }
  }

  async *#orderAndConsumers(file: OfflineStore): AsyncGenerator<DataStep, void> {
    const ofOrder = yield* this.#tried(theFile, () => orderFault(file));
    const consumers = yield* this.#tried(theFile, () => file.consumers());
    for (const detail of [ofOrder, ...(consumers ?? []).map(consumerFault)])
      if (detail !== undefined) yield { kind: "damage", log: theFile, sequence: 0, detail };
  }

  /** Verifies one log. What cannot be read is a finding, and the next one follows. */
  async *#log(log: DataLog, contextId: string): AsyncGenerator<DataStep, void> {
    const before = this.#verified;
    try {
      for await (const step of this.#verification.verify(contextId, undefined)) {
        if (step.kind === "damage") yield { ...step, log };
        if (step.kind === "result") yield { kind: "log", log, ...step.head };
        if (step.kind !== "progress") continue;
        this.#verified = before + step.verified;
        yield { kind: "progress", verified: this.#verified, total: this.#total };
      }
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      yield { kind: "damage", log, sequence: 0, detail: error.message };
    }
  }

  /** Verifies every context. Returns why the list ends early, if it does. */
  async *#contexts(nodeHead: Head | undefined): AsyncGenerator<DataStep, string | undefined> {
    for (let after = ""; ;) {
      let page: readonly StoredContext[];
      try {
        page = await this.#store.list({ prefix: "", startAfter: after, limit: contextsPerPage });
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        return `the contexts after ${JSON.stringify(after)}: ${error.message}`;
      }
      for (const { contextId, head } of page) {
        // Else a damaged file could lead round and round.
        if (compareCodePoints(contextId, after) <= 0)
          return `the contexts after ${JSON.stringify(after)} are not in order`;
        this.sums.contexts += 1;
        this.sums.entries += head.latest;
        this.sums.bytes += head.bytes;
        const log: DataLog = { kind: "context", contextId };
        yield* this.#log(log, contextId);
        const misplaced = yield* this.#tried(log, () => this.#store.misplacedIds(head.log));
        for (const sequence of misplaced ?? [])
          yield { kind: "damage", log, sequence, detail: "it is found under an id that is not its own" };
        yield* this.#leavesOf(contextId, head, nodeHead);
        after = contextId;
      }
      if (page.length < contextsPerPage) return undefined;
    }
  }

  /** Compares what the log of logs says of a context with its entries. */
  async *#leavesOf(
    contextId: string,
    head: Head,
    nodeHead: Head | undefined,
  ): AsyncGenerator<DataStep, void> {
    if (nodeHead === undefined) return;
    const log: DataLog = { kind: "node" };
    try {
      const generation = await this.#generationOf(contextId);
      const parts = { store: this.#store, hasher: this.#hasher, contextId, head, nodeHead, generation };
      for await (const { sequence, detail } of verifyHeadLeaves(parts))
        yield { kind: "damage", log, sequence, detail };
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      yield { kind: "damage", log, sequence: 0, detail: error.message };
    }
  }

  /** Looks for leaves of contexts that are not there, and were not given away or taken back either. */
  async *#strayLeaves(nodeHead: Head | undefined): AsyncGenerator<DataStep, void> {
    const log: DataLog = { kind: "node" };
    const { latest = 0, log: nodeLog = 0 } = nodeHead ?? {};
    for (let after = 0; after < latest; after += contextsPerPage) {
      const through = Math.min(after + contextsPerPage, latest);
      const range = { log: nodeLog, after, through, entriesMax: through - after, bytesMax: Infinity };
      const stray = yield* this.#tried(log, () => this.#strays(range));
      for (const each of stray ?? []) yield { kind: "damage", log, ...each };
    }
  }

  async #strays(range: ReadRange): Promise<{ sequence: number; detail: string }[]> {
    const rows = await this.#store.read(range);
    const strays: { sequence: number; detail: string }[] = [];
    for (const { sequence, wire } of rows) {
      const record = readHeadRecord(wire);
      // A record that cannot be read is a finding of the log itself.
      if (record === undefined || (await this.#store.head(record.contextId)) !== undefined) continue;
      const { contextId, generation } = record;
      // Whatever takes away what is in a leaf begins a new generation.
      if (generation < (await this.#generationOf(contextId))) continue;
      strays.push({ sequence, detail: `it is of context ${JSON.stringify(contextId)}, which is not there` });
    }
    return strays;
  }

  async #generationOf(contextId: string): Promise<number> {
    return (await signedHeadOf(this.#store, contextId, this.#hasher))?.generation ?? firstGeneration;
  }

  /** Looks for signed sizes of contexts that are not there. */
  async *#straySignatures(): AsyncGenerator<DataStep, void> {
    let after: string | undefined;
    for (;;) {
      const from = after;
      const page = yield* this.#tried(theFile, () => this.#store.signedHeads(from, contextsPerPage));
      for (const { contextId, size, generation } of page ?? []) {
        after = contextId;
        if (size === 0 || generation < (await this.#generationOf(contextId))) continue;
        if ((await this.#store.head(contextId)) !== undefined) continue;
        const log: DataLog = contextId === nodeLogId ? { kind: "node" } : { kind: "context", contextId };
        yield { kind: "damage", log, sequence: 0, detail: `size ${size} was signed, and nothing is there` };
      }
      if ((page?.length ?? 0) < contextsPerPage || after === from) return;
    }
  }

  /** Returns what `read` resolves with; undefined, after a finding, if it cannot be read. */
  async *#tried<T>(log: DataLog, read: () => T | Promise<T>): AsyncGenerator<DataStep, T | undefined> {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      yield { kind: "damage", log, sequence: 0, detail: error.message };
      return undefined;
    }
  }
}
