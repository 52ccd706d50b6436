import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { decodeEntry } from "../../../src/core/entry-wire.ts";
import type { Metadata } from "../../../src/core/entry.ts";
import { quantized } from "../../../src/core/vector.ts";
import type { Vector } from "../../../src/core/vector.ts";
import { vectorOf } from "../../../src/indexes/search/vectors/vector.ts";
import { sourceEntry, vectorMetadata } from "../segments/stored-segments.ts";

function vectorIn(metadata: Metadata): Vector | undefined {
  return vectorOf({ ...decodeEntry(sourceEntry("c", 1, 1, "").wire), metadata });
}

test("floats are scaled so that the largest magnitude is 127", () => {
  expect([...quantized("m", [0.1, -0.4, 0, Number.NaN]).values]).toEqual([32, -127, 0, 0]);
  expect([...quantized("m", [0, 0]).values]).toEqual([0, 0]);
});

test("the metadata gives back any vector that is not all zeros", async () => {
  await fc.assert(
    fc.property(fc.int8Array({ maxLength: 40 }), (values) => {
      const vector = { model: "m", values };
      expect(vectorIn(vectorMetadata(vector))).toEqual(values.some(Boolean) ? vector : undefined);
    }),
  );
});

test("malformed metadata is no vector, and no text throws", async () => {
  const withText = (text: string, model = "m"): Vector | undefined =>
    vectorIn([
      ["vector", text],
      ["vector-model", model],
    ]);
  const ones = (length: number): string => new Uint8Array(length).fill(1).toBase64();
  for (const text of ["", "[0.1, 0.2]", "A", ones(4097)]) expect(withText(text)).toBeUndefined();
  expect([withText("AQI=", ""), vectorIn([["vector", "AQI="]])]).toEqual([undefined, undefined]);
  expect([withText("AQI")?.values.length, withText(ones(4096))?.values.length]).toEqual([2, 4096]);
  const texts = fc.string({ unit: fc.constantFrom("A", "Q", "z", "=", "/", "_", "\n", " ") });
  await fc.assert(fc.property(texts, (text) => withText(text)?.values.length !== 0));
});
