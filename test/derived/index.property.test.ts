/** Whatever happens to a ledger and its index, searches answer like a plain scan, and no row keeps an erased word. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { LedgerError } from "../../src/core/errors.ts";
import { StoreError } from "../../src/record/ledger/store-port.ts";
import { searchIndexName } from "../../src/indexes/search/index/word-index.ts";
import { erase } from "../erasure/erasing.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { loadSnapshot, snapshotOf } from "../support/ledger-snapshot.ts";
import { append, appendBatch, ledgerWorld } from "../support/ledger-world.ts";
import { everything, type IndexServer, IndexWorld } from "./index-world.ts";

const context = fc.constantFrom("a/1", "a/2", "b");
const small = fc.nat(6);
const action = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant("append"), context, count: small }) },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant("step"), count: small }) },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant("erase"), context, count: small, isWhole: fc.boolean() }),
  },
  fc.record({ kind: fc.constant("load"), context }),
  fc.record({ kind: fc.constant("truncate"), context, count: small }),
  fc.record({ kind: fc.constantFrom("rebuild", "damage", "search") }),
);
const round = fc.record({
  /** They run at the same time, on two servers if the store is shared. */
  actions: fc.array(action, { minLength: 1, maxLength: 3 }),
  crash: fc.option(fc.record({ calls: fc.nat(25), isWritten: fc.boolean() }), { freq: 2, nil: undefined }),
  delays: fc.array(fc.boolean(), { minLength: 1, maxLength: 5 }),
});

type Action = typeof action extends fc.Arbitrary<infer Value> ? Value : never;
type Round = typeof round extends fc.Arbitrary<infer Value> ? Value : never;
type Kind = "file" | "shared" | "replica";

class Trial {
  readonly #world = new IndexWorld();
  readonly #kind: Kind;
  readonly #seeds = new Set<number>();
  /** The word that each entry alone has, by context. */
  readonly #words = new Map<string, string[]>();
  readonly #erasedContexts = new Set<string>();
  #generation = 0;
  #servers: readonly [IndexServer, IndexServer];

  constructor(kind: Kind) {
    this.#kind = kind;
    this.#servers = this.#start();
  }

  async play({ actions, crash, delays }: Round): Promise<void> {
    const world = this.#world;
    for (const each of actions) {
      if (each.kind === "rebuild") this.#generation += 1;
      else if (each.kind === "truncate" && this.#kind === "replica")
        await world.truncate(each.context, each.count);
      else continue;
      this.#servers = this.#start();
    }
    let calls = 0;
    for (const server of this.#servers)
      server.beforeCall = () => (delays[(calls += 1) % delays.length] === true ? nextTurn() : undefined);
    if (crash !== undefined) this.#servers[delays.length % 2]?.crashAfter(crash.calls, crash.isWritten);
    this.#erasedContexts.clear();
    await world.settle(Promise.all(actions.map((each, i) => this.#act(each, i).catch(unlessRefused))));
    if (crash !== undefined) this.#servers = this.#start();
    await world.settle(this.#servers[0].ledger.erasures.finishPending());
    await this.#expectNoErasedWords();
    await world.settle(this.#servers[1].expectPlainAnswers("red blue", [{ id: "a/", isPrefix: true }]));
  }

  async end(): Promise<void> {
    const [server] = this.#start();
    await this.#world.settle(server.expectPlainAnswers("red green", everything));
    await this.#world.settle(server.catchUp());
    await server.expectPlainAnswers("green blue", everything);
    const { segments = [] } = (await server.manifest()) ?? {};
    const { entries } = await (await this.#world.plainScan()).statistics({ contexts: everything }, []);
    expect(segments.reduce((sum, segment) => sum + segment.entries, 0)).toBe(entries);
    expect(new Set(await this.#world.indexStore.segments(searchIndexName))).toEqual(
      new Set(segments.map(({ id }) => id)),
    );
  }

  #start(): readonly [IndexServer, IndexServer] {
    const others = this.#kind === "shared" ? { doesUpkeep: true } : undefined;
    const options = {
      others,
      definition: { generation: this.#generation },
      hasRemovals: this.#kind === "replica",
      builder: { batchEntriesMax: 2 },
      ...(others === undefined && this.#generation % 2 === 0 && { afterBuiltBatch: async () => {} }),
    };
    const first = this.#world.start(options);
    return [first, others === undefined ? first : this.#world.start(options)];
  }

  async #act(each: Action, index: number): Promise<void> {
    const [{ ledger }, second] = this.#servers;
    const server = this.#servers[index % 2] ?? second;
    const latest = "context" in each ? ((await this.#world.store.head(each.context))?.latest ?? 0) : 0;
    if (each.kind === "append") {
      await appendBatch(
        ledger,
        each.context,
        Array.from({ length: each.count + 1 }, () => this.#entry(each.context)),
      );
    } else if (each.kind === "step") {
      for (let step = 0; step <= 2 * each.count; step += 1) await server.step();
    } else if (each.kind === "erase" && latest > 0) {
      const range = each.isWhole ? [] : [1 + (each.count % latest)];
      await erase(ledger, each.context, ...range);
      this.#erasedContexts.add(each.context);
    } else if (each.kind === "load") {
      const { ledger: other } = ledgerWorld();
      if (latest > 0) await loadSnapshot(other, each.context, await snapshotOf(ledger, each.context));
      await append(other, each.context, this.#entry(each.context));
      await loadSnapshot(ledger, each.context, await snapshotOf(other, each.context));
    } else if (each.kind === "search") await server.find("red");
    else if (each.kind === "damage") this.#damage();
  }

  #entry(contextId: string): { payload: string } {
    const words = this.#words.getOrInsert(contextId, []);
    const number = this.#words.values().reduce((sum, { length }) => sum + length, 0);
    words.push(String(700_000 + number));
    return { payload: `${["red", "green red", "blue", "blue green green"][number % 4]} ${words.at(-1)}` };
  }

  #damage(): void {
    const [rows] = this.#world.indexStore.indexes.get(searchIndexName)?.segments.values() ?? [];
    rows?.clear();
  }

  /** Also the words of entries that a truncation took from an erased context must be gone. */
  async #expectNoErasedWords(): Promise<void> {
    const seed = (await this.#servers[0].manifest())?.seed;
    if (seed !== undefined) this.#seeds.add(seed);
    const words = [...this.#erasedContexts].flatMap((contextId) => this.#words.get(contextId) ?? []);
    if (words.length === 0) return;
    const segments =
      this.#world.indexStore.indexes.get(searchIndexName)?.segments ??
      new Map<number, Map<number, Uint8Array>>();
    for (const [id, rows] of segments) if (rows.size === 0) segments.delete(id);
    const { frequencies } = await (await this.#world.plainScan()).statistics({ contexts: everything }, words);
    const gone = words.filter((_, i) => frequencies[i] === 0);
    expect(await this.#world.segmentsWith(this.#seeds, gone.join(" "))).toEqual([]);
  }
}

function unlessRefused(error: unknown): void {
  if (!(error instanceof LedgerError || error instanceof StoreError)) throw error;
}

test.each(["file", "shared", "replica"] as const)(
  "the index of a %s store equals a plain scan",
  async (kind) => {
    const play = async (rounds: readonly Round[]): Promise<void> => {
      const trial = new Trial(kind);
      for (const each of rounds) await trial.play(each);
      await trial.end();
    };
    const numRuns = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? 60 : 4;
    await fc.assert(fc.property(fc.array(round, { minLength: 10, maxLength: 25 }), play), { numRuns });
  },
);
