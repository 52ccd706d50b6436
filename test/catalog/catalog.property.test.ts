/** After random appends, erasures and kills on two servers, the catalog equals a fresh reading, and has nothing that was erased. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { CatalogStore } from "../../src/record/store/catalog-store.ts";
import { listedRowOf } from "../../src/indexes/catalog/stored-rows.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { StoreError } from "../../src/record/ledger/store-port.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { appendMany, entriesOf, ledgerWorld } from "../support/ledger-world.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { say } from "./chats.ts";
import { appendEntries, freshRows, rowsIn, viewOf, wholeLedger } from "./fresh-reading.ts";
import { MemoryCatalog } from "./memory-catalog.ts";

const recordings = [
  { scenario: "orders", name: "openai+genai" },
  { scenario: "orders", name: "ai-sdk+current" },
  { scenario: "history", name: "pydantic-ai-steps" },
  { scenario: "chat", name: "claude" },
  { scenario: "chat", name: "langgraph" },
  { scenario: "twins", name: "openai-agents" },
].map((name) => [...loadRecording(name).contexts]);

const target = { context: fc.nat(20), count: fc.nat(12), server: fc.nat(1) };
const kind = fc.oneof(
  { weight: 8, arbitrary: fc.constant("append") },
  { weight: 4, arbitrary: fc.constantFrom("ask", "mark") },
  { weight: 4, arbitrary: fc.constantFrom("inert", "inert", "say") },
  { weight: 2, arbitrary: fc.constantFrom("erase", "erase-one") },
  fc.constantFrom("kill", "rebuild"),
);
const action = fc.record({ kind, ...target });
type Action = typeof action extends fc.Arbitrary<infer Value> ? Value : never;
/** The actions of a round run at the same time. */
const round = fc.record({
  actions: fc.array(action, { minLength: 1, maxLength: 5 }),
  next: fc.constantFrom("go-on", "compare", "compare", "lose-writes"),
});

/** Two servers with one ledger and one catalog, whose calls take random times. */
class Servers {
  readonly store = new MemoryCatalog();
  readonly #world = ledgerWorld();
  readonly #random: SeededRandom;
  readonly #unsent: [contextId: string, entries: Entry[]][];
  readonly #running: CatalogWorld[] = [];
  readonly #erased: string[] = [];
  /** An erasure syncs the writes before it. */
  #synced = this.store.tables;

  constructor(seed: number, contexts: readonly [string, Entry[]][]) {
    this.#random = new SeededRandom(seed);
    this.#unsent = contexts.map(([contextId, entries]) => [contextId, [...entries]]);
    this.#unsent.unshift(["log", []]);
    // A third server erases, and the two hear nothing of it.
    const { erasures } = this.#world.ledger;
    erasures.addDerived(catalogWorld(ledgerWorld(), this.store).catalog);
    erasures.addDerived = () => {};
    for (const server of [0, 1]) this.#restart(server);
  }

  at(server: number): CatalogWorld {
    return this.#running[server] ?? expect.unreachable();
  }

  async run({ kind, context, count, server }: Action): Promise<void> {
    const [contextId = "", entries = []] = this.#unsent[context % this.#unsent.length] ?? [];
    for (let waits = this.#random.below(12); waits > 0; waits -= 1) await this.#wait();
    const { ledger, catalog, call } = this.at(server);
    if (kind === "append") {
      await appendEntries(ledger, contextId, entries.splice(0, count + 1));
      if (count % 2 === 0) await catalog.writer.follow("small").catch(unlessKilled);
    } else if (kind === "inert") await appendMany(ledger, contextId, count % 3 === 0 ? 3 * count : 1);
    else if (kind === "say") await say(ledger, "log", "hello");
    else if (kind === "ask") await call().catalog.view(call(), wholeLedger);
    else if (kind === "mark") await catalog.writer.follow().catch(unlessKilled);
    else if (kind === "rebuild") await catalog.writer.clear().catch(unlessKilled);
    else if (kind === "kill") this.#restart(server);
    else await this.#erase(contextId, kind === "erase" ? undefined : count);
  }

  loseWrites(): void {
    this.store.tables = this.#synced;
    for (const server of [0, 1]) this.#restart(server);
  }

  /** No stored step may come from an entry that is erased. */
  expectNoErasedSteps(): void {
    for (const stored of this.store.tables.rows.values())
      for (const { contextId, sequence } of listedRowOf({ ...stored, rank: 0n }).steps)
        expect(this.#erased).not.toContain(`${contextId}@${sequence}`);
  }

  async #erase(contextId: string, nth: number | undefined): Promise<void> {
    const { ledger } = this.#world;
    const entries = (await entriesOf(ledger, contextId)).filter(
      ({ key }) => key !== "" && key !== erasureKey,
    );
    const entry = entries[(nth ?? 0) % entries.length];
    if (entry === undefined) return;
    const from = nth === undefined ? undefined : BigInt(entry.sequence);
    const input = { contextId, from, to: from, by: "", reason: "", idempotencyKey: "" };
    expect((await ledger.erasures.erase(input, new AbortController().signal)).pending).toEqual([]);
    for (const { sequence } of nth === undefined ? entries : [entry])
      this.#erased.push(`${contextId}@${sequence}`);
    this.#synced = this.store.tables;
    this.expectNoErasedSteps();
  }

  /** The calls of the server that ran before fail from now on. */
  #restart(server: number): void {
    const slow = <Target extends object>(inner: Target): Target =>
      new Proxy(inner, {
        get:
          (_, name) =>
          async (...values: unknown[]): Promise<unknown> => {
            await this.#wait();
            if (this.#running[server] !== started) throw new StoreError("closed", "killed");
            const result: unknown = await Reflect.apply(
              Reflect.get(inner, name) as () => unknown,
              inner,
              values,
            );
            await this.#wait();
            return result;
          },
      });
    const parts = {
      store: slow<CatalogStore>(this.store),
      ledger: slow(this.#world.ledger),
      lanes: 1 + 2 * server,
    };
    const started: CatalogWorld = catalogWorld(this.#world, this.store, parts);
    this.#running[server] = started;
  }

  async #wait(): Promise<void> {
    for (let turns = this.#random.pick([0, 0, 0, 1, 1, 2, 30]); turns > 0; turns -= 1) await nextTurn();
  }
}

function unlessKilled(error: unknown): void {
  expect(error).toHaveProperty("message", "killed");
}

test(
  "the catalog equals a fresh reading",
  async () => {
    const rounds = fc.array(round, { minLength: 4, maxLength: 16 });
    const property = fc.property(
      fc.nat(),
      fc.nat(recordings.length - 1),
      rounds,
      async (seed, recording, all) => {
        const servers = new Servers(seed, recordings[recording] ?? []);
        await servers.run({ kind: "inert", context: 0, count: seed % 13 || 1, server: 0 });
        await servers.run({ kind: "append", context: seed, count: 1, server: 0 });
        for (const { actions, next } of [...all, { actions: [], next: "compare" }]) {
          await Promise.all(actions.map((each) => servers.run(each)));
          servers.expectNoErasedSteps();
          if (next === "lose-writes") servers.loseWrites();
          if (next !== "compare") continue;
          const call = servers.at(actions.length % 2).call();
          const [view, fresh] = [await viewOf(call), await freshRows(call)];
          expect(await rowsIn(view)).toEqual(fresh);
          for (const row of fresh)
            for (const user of row.users) expect(await rowsIn(view, { users: [user] })).toContainEqual(row);
        }
      },
    );
    await fc.assert(property, { numRuns: sized(8, 60) });
  },
  sizedLimitMs(120_000),
);
