/**
 * python/tests/saver/test_vectors.py runs the same vectors.
 *
 * @module
 */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { Chain } from "../../../src/adapters/langgraph/chains.ts";
import type { Piece } from "../../../src/adapters/langgraph/piece-cache.ts";
import { resolveLists } from "../../../src/adapters/langgraph/restore-lists.ts";
import { shareLists } from "../../../src/adapters/langgraph/share-lists.ts";
import {
  parseSharedValue,
  sharedBytesMax,
  sharedListsMax,
  sharedType,
} from "../../../src/adapters/langgraph/shared-value.ts";
import { decodeUtf8, encodeUtf8 } from "../../../src/core/utf8.ts";
import vectors from "../../vectors/langgraph-shared-values.json";

function pieceOf(key: string, value: unknown): Piece {
  const text = JSON.stringify(value);
  return { key, text, bytes: text.length };
}

const items = ["é".repeat(1500), 1, "],[", [2], { a: null }, 12, true, 'the "end"'];
const chain: Chain = { pieces: items.map((item, at) => pieceOf(`value:${at}`, [item])), sequence: 1n };
const vectorPieces = Object.entries(vectors.pieces).map(([key, value]) => pieceOf(key, value));
const refusal = /^the entry cannot be read \(malformed shared value: /;

async function restore(payload: string, pieces: readonly Piece[]): Promise<string> {
  const read = (key: string) =>
    Promise.resolve(pieces.find((piece) => piece.key === key) ?? pieceOf(key, null));
  return decodeUtf8((await resolveLists("the entry", encodeUtf8(payload), read)).expand()[1]);
}

function share(value: unknown, chains = [chain], checkpointKeys?: Set<string>): string | undefined {
  const sharing = shareLists(JSON.stringify(value), chains, checkpointKeys);
  return sharing && decodeUtf8(sharing.serialized[1]);
}

/** The number of pieces that each shared list names. */
function countsOf(payload: string | undefined): number[] {
  return payload === undefined
    ? []
    : parseSharedValue(JSON.parse(payload)).lists.map(({ keys }) => keys.length);
}

test("vectors", async () => {
  expect(vectors.type).toBe(sharedType);
  for (const { name, payload, value } of vectors.valid)
    expect(JSON.parse(await restore(payload, vectorPieces)), name).toEqual(value);
  for (const { name, payload } of vectors.malformed)
    await expect(restore(payload, vectorPieces), name).rejects.toThrow(refusal);
});

test("any value is restored to its text", async () => {
  const other = fc.oneof(fc.jsonValue({ maxDepth: 1 }), fc.constantFrom(12, 123));
  const list = fc
    .tuple(fc.nat(8), fc.array(other, { maxLength: 2 }))
    .map(([count, rest]) => [...items.slice(0, count), ...rest]);
  const name = fc.constantFrom("a", "0", "", '":[', "__proto__", "content");
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 8 },
      list,
      other,
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(name, tie("value"), { maxKeys: 3 }),
    ),
  }));
  const property = fc.property(value, async (given) => {
    const payload = share(given);
    fc.pre(payload !== undefined);
    expect(await restore(payload, chain.pieces)).toBe(JSON.stringify(given));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test("a damaged form is read or refused as malformed", async () => {
  const payloads = fc.constantFrom(...vectors.valid.map(({ payload }) => payload));
  const token = fc.constantFrom(
    "",
    "null",
    "-1",
    "0.5",
    "[]",
    "{}",
    '"__proto__"',
    '"length"',
    '"value::a:1"',
    "[[0]]",
  );
  const property = fc.property(payloads, fc.nat(), token, async (payload, place, replacement) => {
    const tokens = payload.split(/("[^"]*"|\d+|\[\])/);
    await restore(tokens.with(place % tokens.length, replacement).join(""), vectorPieces).catch(
      (error: unknown) => expect((error as Error).message).toMatch(refusal),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
  expect(Array.prototype).toHaveLength(0);
});

test("lists that are short, too deep or inside a message stay whole", () => {
  expect(countsOf(share([[[[[[items]]]]]]))).toEqual([8]);
  for (const value of [
    [[[[[[[items]]]]]]],
    ["user", items],
    { items, content: "", role: "user" },
    { kwargs: { items, content: "" } },
    { tool_calls: [items] },
  ])
    expect(share(value)).toBeUndefined();
  expect(share([1, ...items], [{ pieces: [pieceOf("value:", [1])], sequence: 1n }])).toBeUndefined();
});

test("a state with the field of a message is shared", () => {
  expect(countsOf(share({ content: "draft", items, parts: [] }))).toEqual([8]);
});

test("a writer stays within the limits, and a reader refuses more", async () => {
  const many = Array.from({ length: sharedListsMax + 1 }, () => items.slice(0, 1));
  expect(countsOf(share(many))).toHaveLength(sharedListsMax);
  const lists = many.map((_, at) => ({ path: [at], keys: ["value:0"] }));
  expect(() => parseSharedValue({ lists, value: many })).toThrow("the limit is 1000");

  expect(countsOf(share([items, items], [chain], new Set()))).toEqual([7, 7]);
  expect(countsOf(share(items, [chain], new Set(["value:0"])))).toEqual([8]);

  const pieces = chain.pieces.map((piece) => ({ ...piece, bytes: sharedBytesMax / 10 - 1 }));
  expect(countsOf(share([items, items, items], [{ ...chain, pieces }]))).toEqual([8, 2]);
  await expect(restore(share([items, items]) ?? "", pieces)).rejects.toThrow("its pieces have more than");
});
