import { expect, test } from "bun:test";
import type { Entry } from "../../../src/core/entry.ts";
import { entryWith, hitsOf } from "./entries.ts";

const inBothOrders = (text: string, entries: readonly Entry[]): number[] =>
  [entries, entries.toReversed()].map((order) => hitsOf(text, order).length);

test("equal plain entries stay apart", () => {
  const plain = entryWith({ role: "user", content: "tea" }, "message");
  expect(hitsOf("tea", [plain, plain])).toHaveLength(2);
});

test("an answer of the AI SDK is one hit, though its words are cut into deltas", () => {
  const chunks = (sequence: number, producer: string, ...deltas: string[]): Entry =>
    entryWith(
      deltas.map((delta) => ({ type: "text-delta", id: "0", delta })),
      "chunks",
      { batch: String(sequence), producer },
      sequence,
    );
  const parts = [
    { type: "step-start" },
    { type: "text", text: "The invoice is late. Pay the invoice.", state: "done" },
  ];
  const answer = [
    chunks(2, "1", "The inv", "oice is late."),
    chunks(3, "1", " Pay the invoice."),
    entryWith({ id: "m1", role: "assistant", parts }, "message", {}, 5),
  ];
  expect(hitsOf("invoice", answer)).toEqual(["The invoice is late."]);
  expect(hitsOf("invoice", answer.toReversed())).toEqual(["The invoice is late. Pay the invoice."]);
  expect(inBothOrders("invoice", [...answer, chunks(7, "6", " Pay the invoice.")])).toEqual([2, 2]);
  expect(hitsOf("delta text done", answer)).toEqual([]);
});

test.each(["tool-weather", "dynamic-tool"])(
  "a hit in a part %p has no state or provider's metadata",
  (type) => {
    const metadata = { openai: { itemId: "fc_1" } };
    const part = {
      type,
      toolCallId: "call_1",
      state: "output-available",
      input: { city: "Oslo" },
      callProviderMetadata: metadata,
      output: { state: "sunny" },
      resultProviderMetadata: metadata,
    };
    const answer = [entryWith({ id: "m1", role: "assistant", parts: [part] }, "message")];
    expect(hitsOf("Oslo", answer)).toEqual([expect.stringMatching(/city: Oslo · state: sunny$/)]);
    expect(hitsOf("openai", answer)).toEqual([]);
    expect(hitsOf("available", answer)).toEqual([]);
  },
);

test("a prompt to Claude is one hit each time it is said", () => {
  const said = (uuid: string): Entry[] => [
    entryWith(
      { type: "queue-operation", operation: "enqueue", sessionId: "s", content: "run the tests" },
      "line:queue-operation",
    ),
    entryWith(
      {
        parentUuid: null,
        cwd: "/shop",
        sessionId: "s",
        type: "user",
        uuid,
        message: { role: "user", content: "run the tests" },
      },
      "line:user",
    ),
    entryWith({ type: "last-prompt", lastPrompt: "run the tests", sessionId: "s" }, "line:last-prompt"),
    entryWith({ through: 3, data: { firstPrompt: "run the tests", cwd: "/shop" } }, "summary"),
  ];
  expect(inBothOrders("tests", said("u1"))).toEqual([1, 1]);
  expect(inBothOrders("tests", [...said("u1"), ...said("u2")])).toEqual([2, 2]);
  expect(hitsOf("shop", said("u1"))).toEqual([]);
  expect(hitsOf("tests", said("u1").slice(-1))).toEqual([]);
});

test("Claude Code's instructions and copies of requests are no hits, but what the user adds is", () => {
  const attachment = (type: string): Entry =>
    entryWith({ sessionId: "s", uuid: type, attachment: { type, content: "tea" } }, "line:attachment");
  const request = entryWith({ sessionId: "s", message: { content: "tea" } }, "line:api-request-blob");
  const settings = ["skill_listing", "prompt_snapshot", "hook_additional_context"].map(attachment);
  expect(hitsOf("tea", [request, ...settings])).toEqual([]);
  expect(hitsOf("tea", ["queued_command", "file"].map(attachment))).toHaveLength(2);
});
