import { expect, test } from "bun:test";
import type { Entry } from "../../../src/core/entry.ts";
import { findingsOf } from "../../../src/indexes/search/documents/findings.ts";
import { UnmatchedTexts } from "../../../src/indexes/search/documents/unmatched-texts.ts";
import { parseQueryText, type QueryText } from "../../../src/indexes/search/text/query-text.ts";

const history = Array.from({ length: 20 }, (_, turn) => `Turn ${turn}: ${"the parcel is late ".repeat(200)}`);
const question = "Where is the kettle that I ordered last week?";

function search(texts: readonly string[], query: QueryText): { steps: number; isMatch: boolean } {
  const payload = new TextEncoder().encode(JSON.stringify({ texts }));
  const entry: Entry = {
    id: "",
    key: "note",
    payload,
    sequence: 1,
    appendedAtNs: 1n,
    lamport: 1n,
    metadata: [],
  };
  const findings = findingsOf(entry, query);
  let steps = 0;
  while (findings.step()) steps += 1;
  return { steps, isMatch: findings.isMatch() };
}

test("a search does not split a repeated history into words again", () => {
  const query = parseQueryText("kettle");
  const first = search(history, query);
  expect(first.isMatch).toBe(false);
  for (let repeat = 0; repeat < 2; repeat++) {
    const later = search([...history, question], query);
    expect(later.isMatch).toBe(true);
    expect(later.steps).toBeLessThan(first.steps / 5);
  }
  expect(search(history, parseQueryText("parcel")).isMatch).toBe(true);
});

test("only recent texts are kept", () => {
  const texts = new UnmatchedTexts();
  texts.add(question);
  expect(texts.has(question)).toBe(true);
  for (let count = 0; count < 1000; count++) texts.add(String(count).padEnd(1000));
  expect(texts.has(question)).toBe(false);
});
