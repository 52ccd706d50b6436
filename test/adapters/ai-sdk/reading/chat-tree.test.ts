/** The reader of the chat store's entries, without a server. */

import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { briefAbridgers } from "../../../../src/readers/abridgement.ts";
import { withEndings } from "../../../../src/readers/endings.ts";
import { readerOf } from "../../../../src/readers/formats/recognise.ts";
import { parseJson } from "../../../../src/readers/formats/values.ts";
import { entriesOf, type Line, outlineOf, read } from "../../../conversations/stored-lines.ts";
import { sized } from "../../../support/sized.ts";

const text = (words: string): object => ({ type: "text", text: words });
const step = { type: "step-start" };
const place = (node: number, parent?: number): Record<string, string> => ({
  node: String(node).padStart(16, "0"),
  ...(parent !== undefined && { parent: String(parent).padStart(16, "0") }),
});
const asked = (node: number, words: string): Line => ({
  key: "message",
  metadata: place(node, node > 1 ? node - 1 : undefined),
  json: { id: `q${node}`, role: "user", parts: [text(words)] },
});
const started = (node: number): Line => ({
  key: "start",
  metadata: place(node, node - 1),
  json: { messageId: "a" },
});
const batch = (start: number, ...json: object[]): Line => ({
  key: "chunks",
  metadata: { producer: String(start), batch: "1" },
  json,
});
const delta = (words: string): object => ({ type: "text-delta", id: "0", delta: words });
const answered = (node: number, parts: object[], more: object = {}): Line => ({
  key: "message",
  metadata: place(node, node - 1),
  json: { id: "a", role: "assistant", parts, run: { ending: "finished", firstPart: 0 }, ...more },
});

function longChat(turns: number, batches: number): Line[] {
  const lines: Line[] = [];
  for (let node = 1; node < 2 * turns; node += 2) {
    const start = lines.push(asked(node, "Why?"), started(node + 1));
    for (let at = 0; at < batches; at += 1) lines.push(batch(start, delta("Because. ")));
    lines.push(answered(node + 1, [step, text("Because. ".repeat(batches))]));
  }
  return lines;
}

test("the batches of stored answers are neither parsed nor counted", () => {
  const entries = entriesOf(longChat(20, 40));
  const reader = readerOf("ai-sdk");
  using parse = spyOn(JSON, "parse");
  for (const entry of entries) reader.add(entry);
  expect(reader.conversation().messages).toHaveLength(40);
  expect(parse.mock.calls.filter(([json]) => json.includes("text-delta"))).toEqual([]);
  expect(parse.mock.calls.filter(([json]) => json.includes("Because."))).toHaveLength(20);
  expect(reader.keptEntries).toBeLessThanOrEqual(60);
});

test("a further batch changes only the running answer, and is parsed once", () => {
  const lines = [...longChat(3, 2), asked(7, "And?"), started(8)];
  const entries = entriesOf([
    ...lines,
    batch(lines.length, delta("So ")),
    batch(lines.length, delta("it is.")),
  ]);
  const reader = readerOf("ai-sdk");
  for (const entry of entries.slice(0, -1)) reader.add(entry);
  const before = reader.conversation().messages;
  using parse = spyOn(JSON, "parse");
  for (const entry of entries.slice(-1)) reader.add(entry);
  const after = reader.conversation().messages;
  expect(after.filter((message) => !before.includes(message))).toMatchObject([
    { parts: [{ text: "So it is." }] },
  ]);
  expect(parse).toHaveBeenCalledTimes(1);
});

test("an abridging reader keeps little of a long running answer", () => {
  const batches = Array.from({ length: 200 }, () => batch(2, delta("word ".repeat(4000))));
  const reader = readerOf("ai-sdk", {}, briefAbridgers().stored);
  for (const entry of entriesOf([asked(1, "Why?"), started(2), ...batches])) reader.add(entry);
  expect(reader.keptBytes).toBeLessThan(400_000);
  expect(reader.conversation().messages).toHaveLength(2);
});

test("a continuation reads the same while it runs as when it is stored", () => {
  const pay = { type: "tool-pay", toolCallId: "c", input: {} };
  const approval = { id: "ask", approved: true };
  const decided = [
    asked(1, "Pay."),
    answered(2, [step, { ...pay, state: "approval-requested", approval: { id: "ask" } }]),
    answered(2, [{ ...pay, state: "approval-responded", approval }], { keeps: 1, run: undefined }),
    started(2),
    batch(
      4,
      { type: "tool-output-available", toolCallId: "c", output: "paid" },
      { type: "start-step" },
      delta("Done."),
    ),
  ];
  const parts = [{ ...pay, state: "output-available", output: "paid", approval }, step, text("Done.")];
  const stored = [...decided, answered(2, parts, { keeps: 1, run: { ending: "finished", firstPart: 2 } })];
  for (const lines of [decided, stored])
    expect(outlineOf("ai-sdk", lines)).toBe(
      "Pay.|pay()|The run waits for approval of pay.|The call is approved.|paid|Done.",
    );
  expect(read("ai-sdk", stored).messages.map(({ sequence }) => sequence)).toEqual([1n, 2n, 2n, 3n, 6n, 6n]);
});

test.each<[object, string]>([
  [
    { ending: "interrupted", error: "The answer was interrupted." },
    "The answer broke off: its producer has died.",
  ],
  [{ ending: "failed" }, "The answer broke off: its stream has failed."],
  [{ ending: "failed", error: "An error occurred.", cause: "No credit" }, "No credit"],
])("an answer without parts that ends as %j is a failure", (run, words) => {
  const { messages } = read("ai-sdk", [asked(1, "Why?"), answered(2, [], { run })]);
  expect(messages[1]?.parts).toEqual([{ kind: "notice", text: words, isError: true }]);
});

test("a failed tool has its cause when its answer is stored, and after a continuation", () => {
  const [call, mask] = [{ toolCallId: "c", input: {} }, "An error occurred."];
  const failed = { ...call, type: "tool-find", state: "output-error", errorText: mask };
  const begun = [asked(1, "Find."), started(2)];
  const run = { ending: "finished", firstPart: 0, toolCauses: { 1: "Locked." } };
  const stored = [...begun, answered(2, [step, failed], { run })];
  const errorsOf = (...lines: Line[]): unknown[] =>
    read("ai-sdk", lines).messages.flatMap(({ parts }) =>
      parts.flatMap((part) => (part.kind === "result" && part.isError ? [parseJson(part.value)] : [])),
    );
  expect(errorsOf(...stored)).toEqual(["Locked."]);
  expect(errorsOf(...stored, started(2), batch(4, { type: "start-step" }, delta("So")))).toEqual(["Locked."]);
  const continued = (more: object): Line =>
    answered(2, [failed, step, failed], { keeps: 1, run: { ending: "finished", firstPart: 2, ...more } });
  expect(errorsOf(...stored, continued({}))).toEqual(["Locked.", mask]);
  expect(errorsOf(...stored, continued({ toolCauses: { 3: "Gone." } }))).toEqual(["Locked.", "Gone."]);
});

test("the batches of a run that another entry has ended count for nothing", () => {
  const lines = [asked(1, "Why?"), started(2), batch(2, delta("Be")), started(3), batch(2, delta("cause"))];
  expect(outlineOf("ai-sdk", lines)).toBe("Why?");
});

test("a large question that lacks its last entry names no user", () => {
  const json = { id: "q", role: "user", metadata: { userId: "user-2" }, parts: [text("And?")] };
  const beginning = { key: "parts:1", metadata: { part: "1" }, json };
  const own = { ...asked(1, "Why?"), metadata: { ...place(1), user: "user-1" } };
  expect(read("ai-sdk", [own, beginning]).users).toEqual(["user-1"]);
});

test("any entries of the adapter are read, also one by one", async () => {
  const word = fc.constantFrom("0", "1", "assistant", "user", "output-available", "stopped");
  const value = fc.oneof(word, fc.nat(3), fc.boolean(), fc.jsonValue({ maxDepth: 1 }));
  const types =
    `text text-start text-delta text-end step-start start-step reset-step start finish abort error model-call
    tool-a dynamic-tool tool-input-available tool-output-available tool-approval-request tool-approval-response data-a file
    steering-message`.split(/\s+/);
  const objectOf = (names: string, members: object): fc.Arbitrary<object> =>
    fc.record(
      { ...Object.fromEntries(names.split(" ").map((name) => [name, value])), ...members },
      { requiredKeys: Object.keys(members) as never },
    );
  const part = objectOf(
    "id text delta state toolCallId approvalId approval approved parts messageId messageMetadata",
    {
      type: fc.constantFrom(...types),
    },
  );
  const parts = fc.array(fc.oneof({ arbitrary: part, weight: 9 }, { arbitrary: value, weight: 1 }), {
    maxLength: 5,
  });
  const run = objectOf("ending firstPart calls metadata cause", {});
  const line = fc.record({
    key: fc.constantFrom("message", "start", "chunks", "branch", "stop", "state:1"),
    metadata: fc.record({ node: word, parent: word, claim: word, producer: word }, { requiredKeys: [] }),
    json: fc.oneof(
      parts,
      objectOf("id keeps metadata continues questionId state", { role: word, parts, run }),
    ),
  });
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 8 }), (lines) => {
      for (const { sequence } of read("ai-sdk", lines).messages)
        expect(sequence).toBeLessThanOrEqual(lines.length);
    }),
    { numRuns: sized(300, 20_000) },
  );
});

function failuresOf(...lines: Line[]): number {
  const messages = withEndings({
    source: "ai-sdk",
    messages: read("ai-sdk", lines).messages.map((message) => ({ ...message, contextId: "chat" })),
  });
  return messages.filter(({ parts }) => parts.some((part) => part.kind === "notice" && part.isError)).length;
}

const ended = (...reasons: string[]): object => ({
  run: { ending: "finished", firstPart: 0, calls: reasons.map((finishReason) => ({ finishReason })) },
});
const regenerated = (node: number, question: number): Line => ({
  ...answered(node, [step, text("Again.")], { id: "again", ...ended("stop") }),
  metadata: place(node, question),
});

test("an answer whose last call had nothing to add has not failed when it is abandoned", () => {
  const paid = { type: "tool-pay", toolCallId: "c", state: "output-available", input: {}, output: "ok" };
  const turn = [
    asked(1, "Pay."),
    answered(2, [step, text("Paying."), paid, step], ended("tool-calls", "stop")),
  ];
  expect([failuresOf(...turn), failuresOf(...turn, regenerated(3, 1))]).toEqual([0, 0]);
});

test("only a new answer to the same question mends a missing one", () => {
  const chat = [
    asked(1, "Why?"),
    answered(2, [step, text("So.")]),
    asked(3, "And?"),
    answered(4, [step], { id: "b", ...ended("stop") }),
  ];
  expect(failuresOf(...chat)).toBe(1);
  expect(failuresOf(...chat, regenerated(5, 1))).toBe(1);
  expect(failuresOf(...chat, regenerated(5, 3))).toBe(0);
});

test("a retry that the user stops before its first step ends the turn without a failure", () => {
  const stopped = (node: number, question: number): Line => ({
    ...answered(node, [], { id: "stopped", run: { ending: "stopped", firstPart: 0 } }),
    metadata: place(node, question),
  });
  const blank = (node: number): Line => ({
    ...answered(node, [step], { id: "blank", ...ended("length") }),
    metadata: place(node, 3),
  });
  const chat = [asked(1, "Why?"), answered(2, [step, text("So.")]), asked(3, "And?")];
  expect(failuresOf(...chat, blank(4), stopped(5, 3))).toBe(0);
  expect(failuresOf(...chat, blank(4), stopped(5, 1))).toBe(1);
  expect(failuresOf(...chat, stopped(4, 3), blank(5))).toBe(1);
});

test.each<[string, object, boolean]>([
  ["a stop of the same speaker", {}, false],
  ["another notice", { parts: [{ kind: "notice", text: "Saved." }] }, true],
  ["a stop in a new turn", { opensTurn: true }, true],
  ["a stop of another agent", { agent: "helper" }, true],
  ["a stop for another user", { user: "other" }, true],
])("whether an empty answer has failed before %s", (_, change, hasFailed) => {
  const told = read("ai-sdk", [
    asked(1, "Why?"),
    answered(2, [step], ended("length")),
    {
      ...answered(3, [], { id: "stopped", run: { ending: "stopped", firstPart: 0 } }),
      metadata: place(3, 1),
    },
  ]);
  const messages = told.messages.map((message, at) => ({
    ...message,
    contextId: "chat",
    ...(at === 2 && change),
  }));
  const [, blank] = withEndings({ source: "ai-sdk", messages });
  expect(blank?.parts.some((part) => part.kind === "notice" && part.isError)).toBe(hasFailed);
});
