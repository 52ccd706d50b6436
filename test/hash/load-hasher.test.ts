import { expect, spyOn, test } from "bun:test";

import { contentHash } from "../../src/core/entry.ts";
import { hex } from "../../src/core/hex.ts";
import { leafHash } from "../../src/core/tlog/evidence.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { referenceHasher } from "./reference-hasher.ts";

const message = new TextEncoder().encode("chosen");

test("loadHasher() hashes leaves in WebAssembly, and payloads natively", async () => {
  const hasher = await loadHasher();
  const entry = {
    id: "i",
    key: "k",
    payload: message,
    sequence: 1,
    appendedAtNs: 1n,
    metadata: [],
    lamport: 1n,
  };
  using native = spyOn(Bun.SHA256, "hash");
  expect(contentHash("c", entry, hasher)).toEqual(contentHash("c", entry, referenceHasher));
  expect(leafHash(new Uint8Array(9), hasher)).toEqual(leafHash(new Uint8Array(9), referenceHasher));
  expect(native.mock.calls.map(([bytes]) => bytes)).toEqual([message]);
});

test("loadHasher() hashes a batch with a message that is too long for the core", async () => {
  const messages = [message, new Uint8Array(1024 * 1024)];
  expect((await loadHasher()).sha256Many(messages)).toEqual(referenceHasher.sha256Many(messages));
});

test("loadHasher() compiles and checks only once", async () => {
  expect(await loadHasher()).toBe(await loadHasher());
});

test("loadHasher() returns a hasher that works", async () => {
  const hasher = await loadHasher();
  expect(hex(hasher.sha256(message))).toBe(hex(referenceHasher.sha256(message)));
});
