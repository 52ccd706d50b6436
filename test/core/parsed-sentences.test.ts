/**
 * Released stores, clients and commands parse these texts, and cannot be changed with the server. If a test here fails, restore the
 * wording: a released LangGraph store, for one, would throw whenever a node is down. python/tests/vectors runs the same vectors.
 */

import { expect, test } from "bun:test";
import * as sentences from "../../src/core/parsed-sentences.ts";

test("a gap of silent nodes", () => {
  expect([
    sentences.silentNodesGap(["a"], "contexts stored only there are missing"),
    sentences.missingPartsGap(["a", "b"]),
  ]).toEqual([
    "node a did not answer, so contexts stored only there are missing",
    "node a, b did not answer, so parts of conversations may be missing",
  ]);
});

test("a gap of sources that overlap", () => {
  expect(sentences.overlapRemedy).toBe("group by step.source for the sums of each source, or filter by it");
  expect(sentences.isOverlapGap(`steps may count twice: ${sentences.overlapRemedy}`)).toBe(true);
  expect(sentences.isOverlapGap(sentences.missingPartsGap(["a"]))).toBe(false);
});

test("the notice of a partial sum", () => {
  const notice = sentences.partialSumNotice("step.cost", "report no cost");
  expect(notice).toBe("the sum of step.cost leaves out the calls that report no cost");
  expect(sentences.isPartialSumNotice(notice, "step.cost")).toBe(true);
  expect(sentences.isPartialSumNotice(notice, "step.co")).toBe(false);
});

test("the notice of a provider without a price", () => {
  const notice = sentences.unpricedProviderNotice("gpt-4o", "acme");
  expect(notice).toStartWith("gpt-4o has no price at the provider acme; set one");
  expect(sentences.isUnpricedProviderNotice(notice, "gpt-4o")).toBe(true);
  expect(sentences.isUnpricedProviderNotice(notice, "gpt-4")).toBe(false);
  const long = "m".repeat(300);
  expect(sentences.isUnpricedProviderNotice(sentences.unpricedProviderNotice(long, "acme"), long)).toBe(true);
});

test("the refusal of a reserved name", () => {
  const message = sentences.reservedNameRefusal("converge-ledger/causes");
  expect(message).toStartWith('metadata name "converge-ledger/causes" ');
});

test("the refusal of a filter without a value has the ending that clients of 0.7.0 look for", () => {
  expect(sentences.emptyFilterRefusal("json.total")).toBe('the filter on "json.total" has no value to match');
});

test("the advice of a prefix for telemetry", () => {
  expect(sentences.prefixAdvice).toBe("name a prefix that it covers in the header Ledger-Prefix");
  expect(sentences.withPrefixFlag(sentences.prefixAdvice)).toBe("name a prefix that it covers with --prefix");
});

test("the errors of a broken value", () => {
  const { missingPart, wrongSize, noParts } = sentences.brokenValueTexts;
  const texts = [missingPart('5 of "c"', 2, 3), wrongSize('5 of "c"', 7, 9), noParts(5n, "list")];
  expect(texts).toEqual([
    'part 2 of 3 of entry 5 of "c" is erased or missing',
    'the parts of entry 5 of "c" have 7 bytes, not 9',
    "entry 5 has the type list, but names no parts",
  ]);
  expect([...texts, 'entry 5 of "c" was erased'].filter(sentences.isBrokenValueText)).toEqual(texts);
});
