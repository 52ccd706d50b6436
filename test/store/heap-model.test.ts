/** Random changes, merges and crashes of a file, against arrays. */

import { expect, test } from "bun:test";
import { orderFault } from "../../src/record/damage/order-audit.ts";
import { readsOf } from "../../src/record/store/sqlite-store.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { headOf, HeapModel, type ModelContext } from "./heap-model.ts";
import { sampleHead } from "./sample-rows.ts";

const isLong = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";
const ids = ["a", "b", "c", "d", "e", "f"];

class Trial {
  readonly #model: HeapModel;
  readonly #random: SeededRandom;

  constructor(model: HeapModel, seed: number) {
    this.#model = model;
    this.#random = new SeededRandom(seed);
  }

  step(): void {
    const model = this.#model;
    const context = model.context(this.#pick(ids));
    const append = (): void => {
      const others = ids.filter((id) => id !== context.contextId && this.#random.chance(0.4));
      model.append(
        [context.contextId, ...others],
        this.#pick([1, 1, 2, 9, 70]),
        this.#pick([1, 3, 500]),
        this.#pick([24, 700]),
      );
    };
    const ofExisting = [
      () => this.#erase(context),
      () => this.#truncate(context),
      () => this.#repair(context),
      () => this.#mark(context),
      () => this.#fail(context),
      () => this.#random.chance(0.2) && this.#drop(context),
    ];
    this.#pick<() => unknown>([
      ...Array.from({ length: 6 }, () => append),
      () => this.#load(context),
      () => model.writer.heap.step(),
      () => model.writer.discardOrphans(),
      () => this.#random.chance(0.3) && Array.from(model.writer.heap.repack()),
      () => this.#random.chance(0.4) && model.restart(),
      ...(context.rows.length > 0 ? ofExisting : []),
    ])();
    if (this.#random.chance(0.5)) model.writer.heap.passes.runDue();
    // The reader often misses whole passes.
    if (this.#random.chance(0.6)) return;
    if (model.contexts.has(context.contextId)) model.expectContext(model.context(context.contextId), 7);
    model.expectLists();
  }

  /** Stages rows behind the head or in a new log, and publishes them or leaves them to a crash. */
  #load(context: ModelContext): void {
    const model = this.#model;
    const from = headOf(context);
    const log = this.#random.chance(0.5) ? context.log : model.newLog();
    const copied = context.rows.map((row) => ({ ...row, log }));
    const added = model.nextRows({ ...context, log }, this.#pick([1, 100]));
    model.commit({ rows: log === context.log ? added : [...copied, ...added] });
    if (this.#random.chance(0.3)) return model.restart();
    const to = sampleHead(log, copied.length + added.length);
    expect(model.commit({ heads: [{ contextId: context.contextId, from, to }] })).toBe("committed");
    if (log !== context.log) this.#discard(context);
    context.log = log;
    context.rows = copied;
    model.grown(context, added);
  }

  #drop(context: ModelContext): void {
    const model = this.#model;
    const { contextId, log, rows } = context;
    model.commit({
      removals: [{ contextId, from: sampleHead(log, rows.length), to: undefined, archive: undefined }],
    });
    model.contexts.delete(contextId);
    model.order.push(`${contextId} 0`);
    this.#discard(context);
  }

  /** A log that has lost its head can be read until it is discarded. */
  #discard({ log, rows }: ModelContext): void {
    const key = rows.at(-1)?.key;
    const range = { log, key, after: 0, through: rows.length, entriesMax: Infinity, bytesMax: Infinity };
    expect(this.#model.reader.read(range)).toHaveLength(rows.filter((row) => row.key === key).length);
    while (this.#random.chance(0.7) && this.#model.writer.discard(log, 0));
  }

  #erase(context: ModelContext): void {
    const start = this.#random.below(context.rows.length);
    const some = context.rows
      .slice(start, start + this.#pick([1, 90]))
      .filter(() => this.#random.chance(0.8));
    this.#model.erase(context, some);
  }

  #truncate(context: ModelContext): void {
    const model = this.#model;
    const { contextId, log, rows } = context;
    const left = this.#pick(rows.slice(-80)).sequence;
    if (left === rows.length) return;
    const archive = model.newLog();
    model.commit({
      removals: [{ contextId, from: sampleHead(log, rows.length), to: sampleHead(log, left), archive }],
    });
    const archived = model.reader.read({
      log: archive,
      after: 0,
      through: 2 ** 40,
      entriesMax: 99,
      bytesMax: Infinity,
    });
    expect(archived.map(({ wire }) => wire)).toEqual(rows.splice(left).map(({ wire }) => wire));
    model.commit({ unneeded: [archive] });
    model.order.push(`${contextId} ${left}`);
    context.isLogged = false;
  }

  #repair(context: ModelContext): void {
    const row = this.#pick(context.rows);
    this.#model.commit({ also: [{ kind: "repair", row }] });
  }

  #mark(context: ModelContext): void {
    const isStale = context.isLogged === false && this.#random.chance(0.3);
    this.#model.commit({
      logged: [{ contextId: context.contextId, size: context.rows.length - Number(isStale) }],
    });
    context.isLogged = !isStale;
  }

  /** A commit is rolled back before its digest, or after it. */
  #fail(context: ModelContext): void {
    const model = this.#model;
    const { contextId, log } = context;
    const rows = model.nextRows(context, 5);
    const heads = [{ contextId, from: headOf(context), to: sampleHead(log, context.rows.length + 5) }];
    if (this.#random.chance(0.5)) {
      const stale = { contextId: "none", from: sampleHead(99_999, 1), to: sampleHead(99_999, 1) };
      expect(model.commit({ rows, heads: [...heads, stale] })).toBe("head-moved");
      return;
    }
    const also = [
      { kind: "repair", row: rows[0] },
      { kind: "former-member", nodeId: "no id" },
    ];
    expect(() => model.commit({ rows, heads, also })).toThrow("node id");
    if (context.isLogged === true) context.isLogged = undefined;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)] as T;
  }
}

const seeds = Array.from({ length: isLong ? 100 : 3 }, (_, index) => index + 1);

test.each(seeds)("a file has what the model has through merges and crashes, seed %d", async (seed) => {
  using model = new HeapModel([8, 100, 600][seed % 3] ?? 0);
  const trial = new Trial(model, seed);
  for (let step = 0; step < 150; step += 1) trial.step();
  model.expectSound();
  model.restart();
  while (model.writer.discardOrphans());
  model.mergeAll();
  for (const context of model.contexts.values()) model.expectContext(context);
  model.expectLists();
  model.expectOrder();
  expect(await orderFault(readsOf(async (work) => work(model.reader)))).toBeUndefined();
  model.expectSound();
  const entries = model.reader.totals().entries;
  expect(model.number("SELECT (SELECT total(count) FROM heap) + (SELECT total(count) FROM block)")).toBe(
    entries,
  );
  expect(model.number("SELECT count(*) FROM digest")).toBe(0);
  for (const context of model.contexts.values()) model.erase(context, context.rows);
  for (const table of ["heap", "stretch", "finder"])
    expect(model.number(`SELECT count(*) FROM ${table}`)).toBe(0);
});

test("a crash after each step of a pass loses nothing, of a busy context or of many quiet ones", () => {
  const quiet = Array.from({ length: 400 }, (_, index) => `quiet ${index}`);
  using model = new HeapModel(Infinity);
  for (let steps = 1, isDone = false; !isDone; steps += 1) {
    model.append([`busy ${steps}`], 4500);
    model.append(quiet, 1);
    for (let step = 0; step < steps; step += 1) isDone = !model.writer.heap.step();
    model.restart();
    for (const contextId of [`busy ${steps}`, "quiet 0", "quiet 399"])
      model.expectContext(model.context(contextId), 97);
    model.mergeAll();
    const { log } = model.context(`busy ${steps}`);
    expect(model.reader.subtreeRoots(log, 1, 0, 99)).toHaveLength(32 * 17);
  }
  model.expectSound();
});

test("an erasure between the steps of a busy context leaves none of its hashes", () => {
  using model = new HeapModel(Infinity);
  model.append(["busy"], 9000);
  model.writer.heap.step();
  expect(model.number("SELECT count(*) FROM finder")).toBeGreaterThan(0);
  model.erase(model.context("busy"), model.context("busy").rows);
  Array.from(model.writer.heap.forgetRemoved());
  expect([model.number("SELECT count(*) FROM finder"), model.number("SELECT count(*) FROM digest")]).toEqual([
    0, 0,
  ]);
});

test("the hashes of a long context move to level 1, and are found on both levels", () => {
  using model = new HeapModel(64);
  for (let commit = 0; commit < 70; commit += 1) {
    model.append(["long"], 64);
    model.mergeAll();
  }
  const rowsOn = (level: number): number =>
    model.number(`SELECT count(*) FROM finder WHERE level = ${level}`);
  expect(rowsOn(0)).toBeGreaterThan(0);
  expect(rowsOn(1)).toBeGreaterThan(7 * rowsOn(0));
  model.expectContext(model.context("long"));
});

test("commits alone keep the tail below twice its size, and many contexts are listed by time", () => {
  using model = new HeapModel(1000);
  const random = new SeededRandom(1);
  let longest = 0;
  for (let commit = 0; commit < 120; commit += 1) {
    model.append([...new Set(Array.from({ length: 60 }, () => `c${random.below(3000)}`))], 1);
    model.writer.heap.passes.runDue();
    longest = Math.max(longest, model.writer.heap.view.tail.entries);
  }
  expect(longest).toBeWithin(1000, 2000);
  expect(model.contexts.size).toBeGreaterThan(2048);
  model.expectLists();
});

test("the head of a commit that was rolled back is no base for the next", () => {
  using model = new HeapModel(Infinity);
  model.append(["a"], 1);
  const context = model.context("a");
  const rows = model.nextRows(context, 2);
  const move = (latest: number) => ({
    contextId: "a",
    from: sampleHead(context.log, latest - 1),
    to: sampleHead(context.log, latest),
  });
  const stale = { contextId: "none", from: sampleHead(99, 1), to: sampleHead(99, 1) };
  expect(model.commit({ rows: rows.slice(0, 1), heads: [move(2), stale] })).toBe("head-moved");
  expect(model.commit({ rows: rows.slice(1), heads: [move(3)] })).toBe("head-moved");
  model.expectContext(context);
});
