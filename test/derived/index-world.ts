/**
 * Servers with a search index on one store in memory. Their calls to the storage can be delayed, and can end in a crash.
 *
 * @module
 */

import { expect } from "bun:test";
import { buildBatch } from "../../src/indexes/derived/built-batch.ts";
import { DerivedIndex } from "../../src/indexes/derived/derived-index.ts";
import type { LedgerEntry } from "../../src/indexes/derived/entry-reader.ts";
import { IndexJob, type StepOutcome } from "../../src/indexes/derived/index-job.ts";
import type { IndexParts } from "../../src/indexes/derived/index-parts.ts";
import type { BatchBuilder } from "../../src/indexes/derived/indexer.ts";
import type { IndexDefinition, Manifest } from "../../src/indexes/derived/manifest.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { StoreError } from "../../src/record/ledger/store-port.ts";
import type { IndexAnswer, IndexQuery } from "../../src/indexes/search/index-port.ts";
import type { IndexEngine, SourceEntry } from "../../src/indexes/search/index/engine-port.ts";
import { StoreIndex } from "../../src/indexes/search/index/store-index.ts";
import { searchIndexName, wordsBuilder, wordsDefinition } from "../../src/indexes/search/index/word-index.ts";
import { createEngine } from "../../src/indexes/search/segments/engine.ts";
import type { ContextPart } from "../../src/indexes/search/selection.ts";
import { wordsOf } from "../../src/indexes/search/text/words.ts";
import { PlainScan } from "../search/plain-scan.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { LedgerClock, nextTurn } from "../support/ledger-clock.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { hasher, ledgerWorld } from "../support/ledger-world.ts";
import { MemoryIndexStore } from "../support/memory-index-store.ts";
import { silentLog } from "../support/silent-log.ts";
import { segmentsWithWord } from "./stored-words.ts";

export const never: AbortSignal = new AbortController().signal;
export const everything: readonly ContextPart[] = [{ id: "", isPrefix: true }];

export interface ServerOptions {
  /** Takes a second engine. */
  readonly background?: (engine: IndexEngine) => Pick<IndexEngine, "build" | "merge">;
  /** Reads and builds batches in one call, and awaits this before it hands one in. */
  readonly afterBuiltBatch?: () => Promise<void>;
  readonly standsBack?: () => boolean;
  readonly definition?: Partial<IndexDefinition>;
  /** Set for a server on a shared database. */
  readonly others?: IndexParts["others"];
  readonly hasRemovals?: boolean;
  readonly onlyKeeps?: boolean;
  readonly builder?: Partial<BatchBuilder<LedgerEntry>>;
  readonly cpuMs?: () => number;
}

export class IndexWorld {
  readonly store: FaultyStore;
  readonly indexStore: MemoryIndexStore;
  readonly clock: LedgerClock = new LedgerClock();
  readonly random: IndexParts["random"] = new SeededRandom(7);

  constructor(store: FaultyStore = new FaultyStore(), indexStore: MemoryIndexStore = new MemoryIndexStore()) {
    this.store = store;
    this.indexStore = indexStore;
  }

  start(options: ServerOptions = {}): IndexServer {
    return new IndexServer(this, options);
  }

  /** Resolves like `work`, and moves the clock while it waits for another server's turn. */
  async settle<Result>(work: Promise<Result>): Promise<Result> {
    const state = { hasEnded: false };
    const watched = work.finally(() => (state.hasEnded = true));
    watched.catch(() => {});
    while (!state.hasEnded) await this.clock.advance(20);
    return await watched;
  }

  /** Returns the segments, named by a manifest or not, that have the hash of a word. */
  segmentsWith(seeds: Iterable<number>, word: string): Promise<number[]> {
    return segmentsWithWord(this.indexStore, seeds, word);
  }

  async plainScan(): Promise<PlainScan> {
    const entries: SourceEntry[] = [];
    for (const { contextId, head } of await this.store.list({ prefix: "", startAfter: "", limit: 1000 })) {
      const range = { log: head.log, after: 0, through: head.latest, entriesMax: 1e6, bytesMax: 1e9 };
      for (const { wire } of await this.store.read(range)) entries.push({ contextId, wire });
    }
    return new PlainScan(entries);
  }

  /** Takes the entries after `latest` out of a context, as a node of a cluster does. Ledgers on the store must start again. */
  async truncate(contextId: string, latest: number): Promise<void> {
    const from = await this.store.head(contextId);
    if (from === undefined || from.latest <= latest) return;
    const [to, archive] = latest === 0 ? [] : [{ ...from, latest }, this.store.newLog()];
    await this.store.commit({ rows: [], heads: [], removals: [{ contextId, from, to, archive }] });
  }
}

export class IndexServer {
  readonly ledger: Ledger;
  readonly engine: IndexEngine;
  readonly derived: DerivedIndex;
  readonly job: IndexJob<LedgerEntry>;
  readonly index: StoreIndex;
  /** The names of the index's calls to the storage. */
  readonly calls: string[] = [];
  readonly logged: string[] = [];
  /** Awaited before each of those calls. */
  beforeCall: (name: string) => Promise<void> | void = () => {};
  #crash: { calls: number; readonly isWritten: boolean } | undefined;
  readonly #world: IndexWorld;

  constructor(world: IndexWorld, options: ServerOptions) {
    const { store, clock, random } = world;
    const indexStore = this.#watched(world.indexStore);
    const put = (message: string): void => void this.logged.push(message);
    const { afterBuiltBatch } = options;
    this.#world = world;
    this.ledger = ledgerWorld({ store, clock }).ledger;
    this.engine = createEngine((name, rows) => indexStore.read(name, rows));
    this.derived = new DerivedIndex({
      name: searchIndexName,
      definition: { ...wordsDefinition(["*"]), ...options.definition },
      onlyKeeps: options.onlyKeeps,
      store: this.#watched(store),
      indexStore,
      engine: this.engine,
      background: options.background?.(createEngine((name, rows) => indexStore.read(name, rows))),
      buildingReader: afterBuiltBatch && {
        builtBatch: (manifest, limits) =>
          buildBatch(this.derived.parts, this.engine, manifest, limits).finally(afterBuiltBatch),
      },
      others: options.others,
      hasRemovals: options.hasRemovals ?? false,
      clock,
      hasher,
      random,
      log: { ...silentLog, info: put, warn: put, error: put },
    });
    this.ledger.erasures.addDerived(this.derived);
    this.index = new StoreIndex(this.derived, this.engine);
    this.job = new IndexJob(this.derived, {
      builder: { ...wordsBuilder(this.engine), ...options.builder },
      onChange: (listener) => this.ledger.onChange(listener),
      notices: { raise: put, clear() {} },
      cpuMs: options.cpuMs ?? (() => 0),
      cores: 2,
      standsBack: () => options.standsBack?.() === true,
    });
  }

  get hasCrashed(): boolean {
    return (this.#crash?.calls ?? 0) < 0;
  }

  /** After so many calls, the next one fails, with or without its effect, and so do all later ones. */
  crashAfter(calls: number, isWritten: boolean): void {
    this.#crash = { calls, isWritten };
  }

  async step(): Promise<StepOutcome> {
    return await this.job.step(await this.derived.snapshot(), never);
  }

  async catchUp(): Promise<void> {
    while (["more", "collecting"].includes(await this.step()));
  }

  async manifest(): Promise<Manifest | undefined> {
    return (await this.derived.writer.read()).manifest;
  }

  find(text: string, contexts: readonly ContextPart[] = everything): Promise<IndexAnswer> {
    return this.index.find(queryOf(text, contexts), never);
  }

  /** Returns `context@sequence` of the hits, sorted. */
  async hits(text: string, contexts: readonly ContextPart[] = everything): Promise<string[]> {
    const { candidates } = await this.find(text, contexts);
    return candidates.map(({ contextId, sequence }) => `${contextId}@${sequence}`).sort();
  }

  async expectPlainAnswers(text: string, contexts: readonly ContextPart[] = everything): Promise<void> {
    const scan = await this.#world.plainScan();
    const query = queryOf(text, contexts);
    const words = wordsOf(text);
    const rounded = (candidates: IndexAnswer["candidates"]): object[] =>
      candidates.map((candidate) => ({ ...candidate, score: candidate.score.toFixed(4) }));
    const { candidates, gaps } = await this.index.find(query, never);
    expect([rounded(candidates), gaps]).toEqual([rounded(await scan.find(query)), []]);
    expect(await this.index.statistics(query, words, never)).toEqual(await scan.statistics(query, words));
  }

  #watched<Target extends object>(target: Target): Target {
    const call = async (name: string, args: unknown[]): Promise<unknown> => {
      this.calls.push(name);
      await this.beforeCall(name);
      const crash = this.#crash;
      const run = (): unknown => Reflect.apply(Reflect.get(target, name) as () => unknown, target, args);
      if (crash === undefined || (crash.calls -= 1) >= 0) return await run();
      if (crash.calls === -1 && crash.isWritten) await run();
      throw new StoreError("closed", "the server has crashed");
    };
    return new Proxy(target, {
      get:
        (_, name: string) =>
        (...args: unknown[]) =>
          call(name, args),
    });
  }
}

export function queryOf(text: string, contexts: readonly ContextPart[] = everything): IndexQuery {
  const ranking = { kind: "words", words: wordsOf(text), near: true } as const;
  return { contexts, required: [], fromMs: undefined, throughMs: undefined, ranking, limit: 10_000 };
}

/** Holds the next call of this name to the storage. */
export function holdCall(
  server: IndexServer,
  name: string,
): { reached: Promise<void>; release(): Promise<void> } {
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  server.beforeCall = (called) => {
    if (called !== name) return undefined;
    server.beforeCall = () => {};
    reached.resolve();
    return released.promise;
  };
  return {
    reached: reached.promise,
    release() {
      released.resolve();
      return nextTurn();
    },
  };
}
