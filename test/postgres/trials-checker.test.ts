import { expect, test } from "bun:test";
import { check, type Kind } from "../../scripts/postgres-trials/check.ts";
import { type Append, History, type Signed } from "../../scripts/postgres-trials/history.ts";
import type { FinalEntry } from "../../scripts/trials/check/history.ts";
import { WatchLog } from "../../scripts/trials/record/watch-log.ts";
import { prefixRoots } from "../../scripts/trials/check/prefix-roots.ts";
import { expectedRoot } from "../support/expected-tree.ts";

const contextId = "shared";

/** Each letter is an entry. */
function entries(letters: string, first = 1): FinalEntry[] {
  return letters.split("").map((payload, index) => {
    const sequence = first + index;
    const id = `${payload}${sequence}`;
    return {
      id,
      payload,
      sequence,
      contentHash: Bun.SHA256.hash(id, "base64"),
      metadata: {},
      hashFits: true,
    };
  });
}

/** An append that was acknowledged at each of `sequences`, 10 ms after it was sent. */
function sent(letters: string, sequences: number[] = [], sentMs = 0): Append {
  const answers = sequences.map((first) =>
    entries(letters, first).map((one) => ({ ...one, node: "a", atMs: sentMs + 10 })),
  );
  return { contextId, payloads: letters.split(""), sentMs, answers, isRefused: false };
}

function signed(letters: string, origin = "log"): Signed {
  const root = expectedRoot(
    entries(letters).map(({ contentHash }) => Uint8Array.fromBase64(contentHash)),
  ).toBase64();
  return { contextId, origin, size: letters.length, root };
}

const stored = (all: FinalEntry[], root = prefixRoots(all)(all.length)): Partial<History> => ({
  stored: new Map([[contextId, { node: "a", contextId, entries: all, root }]]),
});
const watched = (all: FinalEntry[], resets = 0): Partial<History> => {
  const watch = new WatchLog("a", contextId);
  if (resets > 0) watch.reset(0);
  for (const entry of all) watch.add(entry);
  return { watches: [watch] };
};
const followed = (sequences: number[], resets = 0): Partial<History> => ({
  order: { entries: sequences.map((sequence) => ({ contextId, sequence })), resets },
});
const failed = (reason: string): Partial<History> => ({ failures: [{ contextId, reason, message: "" }] });
const read = (hash?: string): Partial<History> => ({
  reads: [{ contextId, wanted: { id: "a1", sequence: 1, contentHash: "a" }, hash }],
});

/** How each history differs from one in which "abc" was acknowledged and stored. */
const cases: [string, Partial<History>, Kind[]][] = [
  [
    "a right history",
    { ...watched(entries("abc")), ...read("a"), checkpoints: [signed("a"), signed("abc")] },
    [],
  ],
  ["appends without an answer, stored or not", { appends: [sent("abc"), sent("de")] }, []],
  ["appends at one time in any order", { appends: [sent("c", [3]), sent("ab", [1], 5)] }, []],
  ["a server that is away", failed("UNREACHABLE"), []],
  ["a whole order", followed([1, 2, 3]), []],
  ["an order that ends early", followed([1, 2]), ["order-differs"]],
  ["an order with an entry twice", followed([1, 2, 2]), ["order-differs"]],
  ["an order with another id", followed([1, 2, 3], 1), ["watch-reset"]],
  ["a missing entry", { appends: [sent("abc", [1]), sent("d", [4])] }, ["lost"]],
  ["a missing context", { stored: new Map() }, ["lost"]],
  ["a place that was given twice", { appends: [sent("abc", [1]), sent("d", [3])] }, ["lost"]],
  ["two places for one key", { appends: [sent("abc", [1, 4])] }, ["lost"]],
  ["entries with other hashes", stored(entries("abc").map((one) => ({ ...one, contentHash: "" }))), ["lost"]],
  ["an entry that is there twice", stored(entries("abca")), ["doubled"]],
  [
    "a later append before an earlier one",
    { appends: [sent("c", [3]), sent("ab", [1], 20)] },
    ["out-of-order"],
  ],
  ["a gap", { appends: [sent("abc")], ...stored(entries("abc", 2)) }, ["out-of-order"]],
  ["a part of a batch", { appends: [sent("abcd")] }, ["torn-batch"]],
  ["an entry within a batch", { appends: [sent("ac"), sent("b")] }, ["torn-batch"]],
  ["an entry that nobody sent", stored(entries("abcd")), ["unasked"]],
  ["entries that were refused", { appends: [{ ...sent("abc"), isRefused: true }] }, ["unasked"]],
  ["a read that misses a write", read(), ["stale-read"]],
  ["a cursor that a server does not know", failed("SEQUENCE_ABOVE_HEAD"), ["stale-read"]],
  ["HEAD_MOVED", failed("HEAD_MOVED"), ["error-at-client"]],
  ["INTERNAL", failed("INTERNAL"), ["error-at-client"]],
  ["a watch that stays behind", watched(entries("ab")), ["watch-differs"]],
  ["a watch that skips", watched(entries("bc", 2)), ["watch-differs"]],
  ["a watch that repeats", watched([...entries("abc"), ...entries("c", 3)]), ["watch-differs"]],
  ["a watch of another entry", watched(entries("axc")), ["watch-differs"]],
  ["a watch that was reset", watched(entries("abc"), 1), ["watch-reset"]],
  ["a wrong proof", { proofs: [{ contextId, flaw: "another key" }] }, ["invalid-proof"]],
  ["a checkpoint of other entries", { checkpoints: [signed("ax")] }, ["inconsistent-checkpoint"]],
  ["a checkpoint of more entries", { checkpoints: [signed("abcd")] }, ["inconsistent-checkpoint"]],
  ["checkpoints that shrink", { checkpoints: [signed("abc"), signed("ab")] }, ["inconsistent-checkpoint"]],
  [
    "a fork of the log of logs",
    { checkpoints: [signed("a"), signed("x")].map((one) => ({ ...one, contextId: "" })) },
    ["inconsistent-checkpoint"],
  ],
  [
    "a new history under a new name",
    { checkpoints: [signed("ax"), signed("abc", "log@2")] },
    ["new-generation"],
  ],
  [
    "a new history under the old name",
    { checkpoints: [signed("ax"), signed("abc"), signed("abc", "log@2")] },
    ["new-generation", "inconsistent-checkpoint"],
  ],
  ["a root of other entries", stored(entries("abc"), signed("ax").root), ["damage"]],
  [
    "a hash of other contents",
    stored(entries("abc").map((one) => ({ ...one, hashFits: false }))),
    ["damage"],
  ],
  ["a database that does not verify", { damage: "entry 2 is damaged" }, ["damage"]],
];

for (const [name, difference, kinds] of cases)
  test(`${name}: the checker finds ${kinds.join(" and ") || "nothing"}`, () => {
    const history = Object.assign(
      new History(),
      { appends: [sent("abc", [1])] },
      stored(entries("abc")),
      difference,
    );
    expect([...new Set(check(history).map(({ kind }) => kind))]).toEqual(kinds);
  });

test("prefixRoots() gives the root at every size", () => {
  const letters = "abcdefghijklmnopqrstuvwxyz";
  const rootAt = prefixRoots(entries(letters));
  for (let size = 0; size <= letters.length; size += 1)
    expect(rootAt(size)).toBe(signed(letters.slice(0, size)).root);
});
