/** Data files of genai-prices. Those in data-files/ are excerpts of the published ones, under the licence of the built-in list. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { LedgerError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { builtInDate } from "../../src/readers/prices/list/built-in-version.ts";
import { checkedDataFile } from "../../src/readers/prices/list/data-file.ts";
import { type LoadedList, packedList } from "../../src/readers/prices/list/loaded-list.ts";
import { pricerOf } from "../../src/readers/prices/pricer-of.ts";
import { spendOf } from "../../src/readers/prices/spend-sum.ts";
import { sized } from "../support/sized.ts";

const v1 = await Bun.file(`${import.meta.dir}/data-files/v1.txt`).text();
const v2 = await Bun.file(`${import.meta.dir}/data-files/v2-slim.txt`).text();
const later = "2099-01-01";

function listOf(file: string | Buffer): LoadedList {
  return packedList(checkedDataFile(Buffer.from(file)), later);
}

async function spendWith(
  list: LoadedList,
  model: string,
  timeMs = Date.UTC(2026, 0, 1, 12),
): Promise<unknown[]> {
  const pricer = await pricerOf({ version: 1, byModel: new Map(), list });
  const { total, listDate } = spendOf(pricer, [
    { kind: "model", model, tokens: { input: 1e6, output: 0 }, cost: undefined, timeMs },
  ]);
  return [total, listDate];
}

function fileWith(fields: object): string {
  const model = { id: "gpt-4o", match: { equals: "gpt-4o" }, prices: { input_mtok: 1 }, ...fields };
  return JSON.stringify([{ id: "openai", model_match: { contains: "gpt" }, models: [model] }]);
}

test.each([
  ["v1", v1],
  ["the slim v2", v2],
  ["v3", `{"units":{},"providers":${v2}}`],
  ["UTF-8 with a byte-order mark", `\u{FEFF}${v1}`],
  ["UTF-16", Buffer.from(`\u{FEFF}${v1}`, "utf16le")],
])("%s is read with its tiers, dates and hours", async (_, file) => {
  const list = listOf(file);
  expect(await spendWith(list, "claude-sonnet-4-5")).toEqual([6, later]);
  expect(await spendWith(list, "o3", Date.UTC(2025, 4))).toEqual([10, later]);
  expect(await spendWith(list, "o3")).toEqual([2, later]);
  expect(await spendWith(list, "deepseek-chat")).toEqual([0.27, later]);
  expect(await spendWith(list, "deepseek-chat", Date.UTC(2026, 0, 1, 20))).toEqual([0.135, later]);
});

test("a release with a newer list takes over, and leaves the loaded one the models that it lacks", async () => {
  const list = listOf(fileWith({ match: { or: [{ equals: "gpt-4o" }, { equals: "gpt-house" }] } }));
  expect(await spendWith(list, "gpt-4o")).toEqual([1, later]);
  const old = { ...list, date: "2026-01-01" };
  expect(await spendWith(old, "gpt-4o")).toEqual([2.5, builtInDate]);
  expect(await spendWith(old, "gpt-house")).toEqual([1, "2026-01-01"]);
});

test("a list that is loaded under a late clock applies", async () => {
  const list = packedList(checkedDataFile(Buffer.from(fileWith({}))), "1970-01-01");
  expect(await spendWith(list, "gpt-4o")).toEqual([1, builtInDate]);
});

test.each([
  ["gpt-4o", { input_mtok: 2, ouput_mtok: 8 }, 10, ["output"]],
  ["gpt-house", { inptu_mtok: 2, ouput_mtok: 8 }, 10, ["input", "output"]],
  ["gpt-4o", { input_mtok: 2 }, 0, []],
  ["gpt-4o", { input_mtok: 2, output_mtok: 0 }, 10, []],
  ["gpt-4o", {}, 10, []],
  ["text-embedding-3-small", { input_mtok: 2 }, 10, []],
])("%s at %j with %d output tokens lacks the rates %j", async (model, prices, output, missingRates) => {
  const list = listOf(fileWith({ match: { equals: model }, prices }));
  const pricer = await pricerOf({ version: 1, byModel: new Map(), list });
  const spend = spendOf(pricer, [
    { kind: "model", model, tokens: { input: 10, output }, cost: undefined, timeMs: 0 },
  ]);
  expect(spend).toMatchObject({ listDate: later, missingRates });
});

function tieredAt(...starts: number[]): object {
  return { input_mtok: { base: 1, tiers: starts.map((start) => ({ start, price: 2 })) } };
}

test("the built-in list is within the limits of a file", async () => {
  const file = Bun.file(`${import.meta.dir}/../../src/readers/prices/list/built-in.txt`);
  expect(listOf(await file.text()).models).toBeGreaterThan(1000);
});

test("signs in a class or after a backslash are no groups and no quantifiers", async () => {
  const list = listOf(fileWith({ match: { regex: "^gpt[(*+)\\]]*\\)*(-4o)?$" } }));
  expect(await spendWith(list, "gpt-4o")).toEqual([1, later]);
});

const nested = Array.from({ length: 9 }).reduce<object>((match) => ({ or: [match] }), { equals: "m" });

test.each([
  ["is empty", ""],
  ["is cut off", v1.slice(0, -1)],
  ["a web page", "<!DOCTYPE html>"],
  ["may be compressed", Buffer.from(Bun.gzipSync(v1))],
  ["has more than 8388608 bytes", v1.padEnd(limits.priceListBytesMax + 1)],
  ["no array of providers", '{"gpt-4o":{"input_cost_per_token":1}}'],
  ["has no model", "[]"],
  [
    "more than 20000 models",
    JSON.stringify(
      ["a", "b"].map((id) => ({
        id,
        models: Array.from({ length: 10_001 }, () => ({ id, match: { equals: id }, prices: {} })),
      })),
    ),
  ],
  ['at "openai/gpt-4o.prices.input_mtok", but has "-1"', fileWith({ prices: { input_mtok: -1 } })],
  ['at "openai/gpt-4o.prices"', fileWith({ prices: undefined })],
  ["a regular expression", fileWith({ match: { regex: "(" } })],
  ["repeated groups", fileWith({ match: { or: [{ regex: "^([a-z0-9]+-?)+-latest$" }] } })],
  ["repeated groups", fileWith({ match: { regex: "^(a|a){40}$" } })],
  ["back-references", fileWith({ match: { and: [{ regex: "(a)\\1" }] } })],
  ...[".*.*!", "^x|.*.*!", "^.{0,99}.{0,99}.{0,99}!", "a?".repeat(30), "(a|a)".repeat(30)].map(
    (regex): [string, string] => ["at most 500000 steps", fileWith({ match: { regex } })],
  ),
  ["at most 500000 steps", fileWith({ match: { or: Array.from({ length: 20 }, () => ({ regex: ".*!" })) } })],
  [
    "at most 2000 regular expressions",
    fileWith({ match: { or: Array.from({ length: 2001 }, () => ({ regex: "^a" })) } }),
  ],
  [
    'at most 8 different starts of tiers at "openai/gpt-4o.prices", but has "9"',
    fileWith({
      prices: tieredAt(1, 2, 3, 4, 5),
      price_variants: [{ when: { speed: "fast" }, prices: tieredAt(5, 6, 7, 8, 9) }],
    }),
  ],
  ['but has "glob"', fileWith({ match: { glob: "*" } })],
  ["nested at most 8 deep", fileWith({ match: nested })],
  ['but has "2026-02-30"', fileWith({ prices: [{ constraint: { start_date: "2026-02-30" }, prices: {} }] })],
  ['but has "weekday"', fileWith({ prices: [{ constraint: { weekday: 1 }, prices: {} }] })],
  ["a condition", fileWith({ price_variants: [{ when: {}, prices: {} }] })],
])("a file is refused: %s", (text, file) => {
  expect(() => checkedDataFile(Buffer.from(file))).toThrow(text);
});

test("a file with any value replaced is refused, or gives no cost but an amount", async () => {
  const values = [...v2.matchAll(/(?<=":)(?:"[^"]*"|[\d.]+)/g)];
  const property = fc.property(fc.constantFrom(...values), fc.json(), async ({ index, 0: old }, json) => {
    let list: LoadedList;
    try {
      list = listOf(v2.slice(0, index) + json + v2.slice(index + old.length));
    } catch (error) {
      return error instanceof LedgerError;
    }
    for (const model of ["claude-sonnet-4-5", "o3", "deepseek-chat"]) {
      const [total = 0] = await spendWith(list, model);
      if (!(Number(total) >= 0)) return false;
    }
    return true;
  });
  await fc.assert(property, { numRuns: sized(200, 5000) });
});
