import { expect, test } from "bun:test";
import { ShownStreams } from "../../../src/indexes/search/documents/shown-streams.ts";

/** Tells if a whole message is shown after batches of chunks, each of a stream of its own. */
function isShownAfter(pieces: readonly string[], message: string): boolean {
  const streams = new ShownStreams();
  for (const [at, piece] of pieces.entries()) streams.take("c", at + 1, at, [piece]);
  return streams.take("c", pieces.length + 1, undefined, [message]);
}

test("a message repeats a chunk only if it has all of its text", () => {
  const opening = "Here is the summary that you have asked for:";
  const message = `${opening} tea. ${opening} wine.`;
  expect(isShownAfter([`${opening} wine`], message)).toBe(false);
  expect(isShownAfter([`${opening} milk`], message)).toBe(true);
});

test("past a bound on the comparisons, a message is shown though it repeats a chunk", () => {
  const filler = "a ".repeat(500_000);
  expect(isShownAfter(["tea"], `${filler}tea`)).toBe(false);
  expect(isShownAfter(["b", "c", "d", "f", "g", "tea"], `${filler}tea`)).toBe(true);
  expect(isShownAfter([`${"a ".repeat(100)}tea`], `${filler}tea`)).toBe(true);
});
