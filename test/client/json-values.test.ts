import { expect, test } from "bun:test";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { jsonText } from "../../src/client/json-text.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { parseUnrounded } from "../../src/client/long-numbers.ts";
import { startListeners } from "../support/ledger-listeners.ts";

class Secret {
  readonly #word = "lost";
  get word(): string {
    return this.#word;
  }
}

class Order {
  readonly total = 42;
}

const circle: Record<string, unknown> = {};
circle["self"] = circle;

test.each<[string, unknown]>([
  [" is of type Map", new Map([["a", 1]])],
  [" is of type Map", Object.assign(new (class extends Map {})(), { name: "n" })],
  [" is of type Map", runInNewContext("new Map()")],
  [" is of type Set", new Set([1])],
  [" is of type WeakMap", new WeakMap()],
  [" is of type Error", Object.assign(new Error("lost"), { code: 7 })],
  [" is of type RegExp", /a/],
  [" is of type Promise", Promise.resolve(1)],
  [" is of type Blob", new Blob(["text"])],
  [" is of type Generator", (function* () {})()],
  [" is of type Secret", new Secret()],
  [" is of type Float32Array", new Float32Array(2)],
  [" is of type Uint8Array", Buffer.from("a")],
  [" is of type ArrayBuffer", new ArrayBuffer(1)],
  [" is NaN", Number.NaN],
  [" is NaN", Object(Number.NaN)],
  [" is -Infinity", -Infinity],
  [" is an invalid Date", new Date(Number.NaN)],
  [" is a bigint", 1n],
  [" is a function", () => 1],
  [" is a symbol", Symbol("s")],
  ["[1] is undefined", [1, undefined]],
  ["[0] is undefined", Object.assign([], { 1: "after a hole" })],
  [".self is a circular reference", circle],
  [".total is NaN", { toJSON: () => ({ total: Number.NaN }) }],
])("a value is refused with its path: %s", (told, value) => {
  expect(() => jsonText({ rows: [{ "a b": value }] }, "payload")).toThrow(
    `payload.rows[0]["a b"]${told}, which JSON cannot hold: `,
  );
});

test("what JSON holds is written as JSON.stringify does", async () => {
  const shared = { a: 1 };
  const value = {
    absent: undefined,
    twice: [shared, shared],
    time: new Date(0),
    address: new URL("https://example.com/"),
    order: new Order(),
    bare: Object.create(null) as object,
    foreign: runInNewContext("({ empty: {} })") as object,
    error: Object.assign(new Error("kept"), { toJSON: () => "kept" }),
  };
  expect(jsonText(value, "payload")).toBe(JSON.stringify(value));
  await fc.assert(fc.property(fc.jsonValue(), (any) => jsonText(any, "payload") === JSON.stringify(any)));
});

test("every double is read as a number, and every whole number keeps its digits", async () => {
  const doubles = fc.double({ noNaN: true, noDefaultInfinity: true }).filter((each) => each !== 0);
  await fc.assert(
    fc.property(doubles, fc.bigInt(-(10n ** 30n), 10n ** 30n), (double, whole) => {
      expect(parseUnrounded(`[${double},${double.toExponential(16)}]`)).toEqual([double, double]);
      expect(String(parseUnrounded(`${whole * 10n + 1n}`))).toBe(`${whole * 10n + 1n}`);
    }),
  );
});

test("no call stores what JSON cannot hold, and none rounds a number", async () => {
  await using server = await startListeners();
  const url = `http://127.0.0.1:${server.httpPort}`;
  const ledger = createLedgerClient({ url });
  const payload = { tags: new Set(["a"]) };
  for (const call of [
    () => ledger.append("c", "k", payload),
    () => ledger.appendBatch("c", [{ key: "k" }, { key: "k", payload }]),
    () => ledger.put("c", "k", payload),
  ])
    await expect(call()).rejects.toThrow(
      "payload.tags is of type Set, which JSON cannot hold: give [...set]",
    );

  const long = '"id":9007199254740993,"ratio":0.12345678901234567890123,"huge":1e400,"tiny":1e-400';
  const { entry } = await ledger.append("c", "k", `{${long},"price":19.90}`);
  const shown = await (await fetch(`${url}/v1/contexts/c/entries`)).text();
  expect(shown).toContain(`${JSON.stringify(entry).slice(0, -1)},"lamport":1}`);

  for (const read of [entry.json<{ id: number }>(), await ledger.read("c", entry).json<{ id: number }>()]) {
    expect([`${read.id}`, read.id / 2]).toEqual(["9007199254740993", 2 ** 52]);
    const copy = await ledger.append("c", "k", { ...read });
    expect(copy.entry.text()).toBe(`{${long},"price":19.9}`);
  }
});
