import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { chunkBytes, chunksOf } from "../../src/record/store/values/chunks.ts";
import { SharingRule } from "../../src/record/store/values/sharing-rule.ts";
import { levelMax, sharedFormOf, type Value } from "../../src/record/store/values/value-tree.ts";
import { photoNamed, textNamed } from "./repeating-rows.ts";

const formOf = (text: string | Uint8Array) => sharedFormOf(chunksOf(Buffer.from(text)));
const allOf = (parts: readonly Value[]): Value[] => parts.flatMap((part) => [part, ...allOf(part.parts)]);
const hashesOf = (text: string): Set<string> =>
  new Set(allOf(formOf(text).parts).map(({ hash }) => hash.toHex()));

const size = fc.integer({ min: 1, max: 40_000 });
const piece = fc.oneof(
  fc.tuple(fc.string(), size).map(([name, bytes]) => Buffer.from(textNamed(name, bytes))),
  fc.tuple(fc.string(), size).map(([name, bytes]) => Buffer.from(photoNamed(name, bytes))),
  fc.tuple(fc.string(), size).map(([name, bytes]) => Buffer.from(photoNamed(name, bytes), "base64")),
  fc.tuple(fc.uint8Array({ minLength: 1 }), size).map(([period, bytes]) => Buffer.alloc(bytes, period)),
);

test("any bytes come back from values that are looked up by their hashes alone", async () => {
  const stored = new Map<string, Value>();
  const expand = (hash: Uint8Array): Uint8Array[] => {
    const { bytes, parts } = stored.get(hash.toHex()) as Value;
    return parts.length === 0 ? [bytes] : parts.flatMap((part) => expand(part.hash));
  };
  await fc.assert(
    fc.property(fc.array(piece, { minLength: 1, maxLength: 5 }), (pieces) => {
      const bytes = Buffer.concat([...pieces, ...pieces.toReversed()]);
      const sizes = chunksOf(bytes).map(({ length }) => length);
      expect(Math.max(...sizes)).toBeLessThanOrEqual(chunkBytes.max);
      expect(Math.min(...sizes.slice(0, -1))).toBeGreaterThanOrEqual(chunkBytes.min);
      const { beginning, parts } = formOf(bytes);
      for (const value of allOf(parts).reverse()) {
        stored.getOrInsert(value.hash.toHex(), value);
        expect(value.hash[0]).toBeLessThanOrEqual(levelMax);
        expect(Buffer.concat(expand(value.hash)).equals(value.bytes)).toBe(true);
      }
      expect(Buffer.concat([beginning, ...parts.flatMap(({ hash }) => expand(hash))]).equals(bytes)).toBe(
        true,
      );
    }),
    { seed: 7, numRuns: 60 },
  );
});

test("a chunk with the bytes of a list has another hash", () => {
  const list = formOf(textNamed("history", 30_000)).parts[0] as Value;
  const lookalike = sharedFormOf([Uint8Array.of(1), Buffer.concat(list.parts.map(({ hash }) => hash))]);
  expect(list.parts).not.toBeEmpty();
  expect(lookalike.parts[0]?.hash).not.toEqual(list.hash);
});

test.each([30_000, 300_000, 3_000_000])(
  "a history of %i bytes that has moved and grown needs few new values",
  (bytes) => {
    const history = textNamed("history", bytes);
    const before = hashesOf(`first call ${history}`);
    const after = hashesOf(`the call after that one ${history}${textNamed("answer", 600)}`);
    expect(after.difference(before).size).toBeLessThan(20);
  },
);

test("cuts and hashes stay as they are, so that new entries find what is stored", () => {
  const { beginning, parts } = formOf(
    `${textNamed("a", 6000)}${photoNamed("b", 30_000)}${"жук ёж ".repeat(300)}`,
  );
  const lines = allOf(parts).map(({ hash, bytes }) => `${hash.toHex()} ${bytes.length}`);
  expect([beginning.length, ...lines]).toMatchSnapshot();
});

describe("the rule shares", () => {
  const decisions = (texts: readonly string[]): boolean[] => {
    const rule = new SharingRule();
    return texts.map(
      (text) => rule.formOf(Buffer.from(text), Bun.zstdCompressSync(text).length) !== undefined,
    );
  };

  test("a text once it is repeated", () => {
    expect(decisions([`a ${textNamed("a")}`, `b ${textNamed("b")}`, `cc ${textNamed("a")}`])).toEqual([
      false,
      false,
      true,
    ]);
  });

  test("a photo at once", () => {
    expect(decisions([photoNamed("a", 300_000)])).toEqual([true]);
  });

  test("nothing that is short, or that repeats only itself", () => {
    const [short, periodic] = [textNamed("a", 1500), textNamed("b", 9000).repeat(9)];
    expect(decisions([short, short, periodic])).toEqual([false, false, false]);
  });
});
