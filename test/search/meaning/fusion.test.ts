import { expect, test } from "bun:test";
import { gistOf } from "../../../src/indexes/search/documents/gist.ts";
import { Repeats } from "../../../src/indexes/search/documents/repeats.ts";
import type { Candidate } from "../../../src/indexes/search/index-port.ts";
import { fused } from "../../../src/indexes/search/meaning/fusion.ts";
import { parseQueryText } from "../../../src/indexes/search/text/query-text.ts";
import { entryWith } from "../documents/entries.ts";

function ranking(...scores: readonly (readonly [sequence: number, score: number])[]): Candidate[] {
  return scores.map(([sequence, score]) => ({ contextId: "c", sequence, score, timeMs: sequence }));
}

function order(byWords: Candidate[], byMeaning: Candidate[], near: boolean): number[] {
  return fused(byWords, byMeaning, 0, near).map(({ sequence }) => sequence);
}

test("the only entry with a rare word stays first, and meaning decides between weak matches", () => {
  const byWords = ranking([10, 9], [20, 2], [30, 1.9]);
  expect(order(byWords, ranking([30, 0.8], [40, 0.7]), false)).toEqual([10, 30, 40, 20]);
});

test("similar neighbours count unless near is false", () => {
  const byMeaning = ranking([50, 0.7], [10, 0.69], [11, 0.6]);
  expect([order([], byMeaning, true)[0], order([], byMeaning, false)[0]]).toEqual([10, 50]);
});

test("a checkpoint stands for its newest message, which is shown once", () => {
  const message = (id: string, content: string): object => ({ id, role: "user", content });
  const messages = [message("1", "old news"), message("2", "the puppy sleeps")];
  const checkpoint = entryWith({ checkpoint: { channel_values: { messages } } }, "checkpoint:a");
  const write = entryWith(messages.slice(1), "write:a", { call: "1", channel: "messages" });
  expect([gistOf(checkpoint, 99), gistOf(write, 9)]).toEqual(["the puppy sleeps", "the puppy"]);
  const repeats = new Repeats(parseQueryText("pet"));
  expect([repeats.take({ id: "c" }, checkpoint, 99), repeats.take({ id: "c" }, write, 99)]).toEqual([
    "the puppy sleeps",
    undefined,
  ]);
});

test("keys, metadata and ids are no part of the text that is embedded", () => {
  const entry = entryWith({ id: "7f", speaker: "Ann", text: "Hello" }, "secret-key", { owner: "secret" });
  expect(gistOf(entry, 99)).toBe("speaker: Ann\nHello");
});
