import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { createJavaScriptHasher } from "../../src/hash/javascript.ts";
import { loadPortableHasher } from "../../src/hash/portable.ts";
import { selfCheck } from "../../src/hash/self-check.ts";
import { releaseTest } from "../support/release-tier.ts";
import { referenceHasher } from "./reference-hasher.ts";

const [hasher, wasm] = [createJavaScriptHasher(), await loadPortableHasher()];

test("gives the published digests", () => {
  expect(selfCheck(hasher)).toBeUndefined();
});

test("gives the digests and the trees of WebAssembly", async () => {
  const messages = fc.array(fc.uint8Array({ maxLength: 1100, size: "max" }), { maxLength: 20 });
  await fc.assert(
    fc.property(messages, fc.constantFrom("rfc6962", "seed"), (batch, profile) => {
      const leaves = hasher.sha256Many(batch);
      expect(leaves).toEqual(wasm.sha256Many(batch));
      expect(hasher.pyramid(leaves, profile)).toEqual(wasm.pyramid(leaves, profile));
    }),
  );
});

releaseTest("hashes a stream whose length in bits exceeds 32 bits", () => {
  const piece = new Uint8Array(2 ** 20 + 1).map((_, index) => index);
  const streams = [hasher.stream(), referenceHasher.stream()];
  for (let count = 0; count < 512; count += 1) for (const stream of streams) stream.update(piece);
  const [digest, expected] = streams.map((stream) => stream.digest().toHex());
  expect(digest).toBe(expected);
});
