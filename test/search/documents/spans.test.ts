/**
 * `recorded-spans.json` has the stored spans of one conversation of two turns, as each instrumentation sent them, without stack
 * traces. Every call of the model used 10 input and 5 output tokens.
 */

import { describe, expect, test } from "bun:test";
import type { Entry } from "../../../src/core/entry.ts";
import { fieldValues } from "../../../src/indexes/search/documents/fields.ts";
import { entryWith, hitsOf } from "./entries.ts";
import recorded from "./recorded-spans.json";

describe.each(Object.entries<readonly object[]>(recorded))("%s", (name, spans) => {
  const entries = spans.map((span) => entryWith(span, "span"));
  const values = (field: string, among = entries): string[] =>
    among.flatMap((entry) => fieldValues(entry, field));
  const having = (field: string, value: string): Entry[] =>
    entries.filter((entry) => fieldValues(entry, field).includes(value));
  const hasFailedTool = name.startsWith("ai ");

  test("tokens are counted once for each call of the model", () => {
    const calls = hasFailedTool ? 4 : 2;
    const sums = ["input", "output", "total"].map((kind) =>
      values(`span.${kind}_tokens`).reduce((sum, count) => sum + Number(count), 0),
    );
    expect(sums).toEqual([10 * calls, 5 * calls, 15 * calls]);
    expect(values("span.model", having("span.kind", "llm")).map((model) => model.slice(0, 7))).toEqual(
      Array.from({ length: calls }, () => "small-1"),
    );
  });

  test("conversation, tools and failures have the same names", () => {
    expect(new Set(values("span.conversation"))).toEqual(new Set(["chat-7"]));
    expect(values("span.tool", having("span.status", "ok"))).toEqual(["lookup"]);
    expect(values("span.tool", having("span.status", "error"))).toEqual(hasFailedTool ? ["remind"] : []);
    expect(values("span.duration_ms")).toHaveLength(entries.length);
  });

  test("each message is found once, and the resource not at all", () => {
    for (const order of [entries, entries.toReversed()]) {
      expect(hitsOf("overdue paid zoe", order).toSorted()).toEqual(
        ["Is invoice 4711 paid?", "It is overdue since March.", "Then send a reminder to Zoë"].map((text) =>
          expect.stringContaining(text),
        ),
      );
      expect(hitsOf("bookkeeper", order)).toHaveLength(1);
    }
    expect(hitsOf("service tokens assistant", entries)).toEqual([]);
  });
});

test("equal questions in two traces, and equal spans of other work, stay apart", () => {
  const span = (digit: string, attributes: object): Entry =>
    entryWith({ traceId: digit.repeat(32), name: "work", attributes, resource: {}, scope: {} }, "span");
  const asked = ["1", "2"].map((digit) => span(digit, { "input.value": "a refund please" }));
  expect(hitsOf("refund", asked)).toHaveLength(2);
  const fetched = ["1", "1"].map((digit) => span(digit, { "url.path": "/refund" }));
  expect(hitsOf("refund", fetched)).toHaveLength(2);
});
