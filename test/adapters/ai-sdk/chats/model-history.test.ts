// The rule for a model's history, without a server. ../providers tries it with the providers' packages.
import { expect, test } from "bun:test";
import { historyForModel } from "../../../../src/adapters/ai-sdk/chats/model-history.ts";
import { ChatTree } from "../../../../src/adapters/ai-sdk/chats/tree.ts";
import type { UiMessage, UiPart } from "../../../../src/core/ui-message/message.ts";

const dayMs = 24 * 60 * 60 * 1000;
const step: UiPart = { type: "step-start" };
const item = (itemId: string): object => ({ providerMetadata: { openai: { itemId } } });
const text = (words: string, more: object = {}): UiPart => ({ type: "text", text: words, ...more });
const thought = (more: object): UiPart => ({ type: "reasoning", text: "Hm.", ...more });
const signed = (signature: string): UiPart => thought({ providerMetadata: { anthropic: { signature } } });
const note: UiPart = { type: "custom", kind: "anthropic.message_start" };
const call = (state: string, more: object = {}): UiPart => ({
  type: "tool-pay",
  toolCallId: "c",
  state,
  input: {},
  ...more,
});
const waiting = call("approval-requested", { approval: { id: "ask" } });
const approved = call("approval-responded", { toolCallId: "d", approval: { id: "ask", approved: true } });

interface Circumstances {
  readonly ageMs?: number;
  readonly isMovedIn?: boolean;
  readonly isContinued?: boolean;
}

/** Each answer follows a question. */
function historyOf(
  answers: UiPart[][],
  { ageMs = 0, isMovedIn, isContinued }: Circumstances = {},
): UiMessage[] {
  const tree = new ChatTree();
  const add = (role: string, parts: UiPart[]): void => {
    const node = crypto.randomUUID();
    tree.add({ node, parent: tree.head }, { id: node, role, parts }, isMovedIn ? undefined : 0);
  };
  for (const parts of answers) {
    add("user", [text("Pay.")]);
    add("assistant", parts);
  }
  if (!isContinued) add("user", [text("And?")]);
  return historyForModel(tree, isContinued ? tree.get(tree.head) : undefined, ageMs);
}

/** Names each part of each answer by its item, signature, state or type. */
function outlineOf(answers: UiPart[][], circumstances?: Circumstances): string[] {
  const nameOf = (part: UiPart): string =>
    /"(?:itemId|signature|state)":"([\w-]+)"/.exec(JSON.stringify(part))?.[1] ??
    part.type.replace("step-start", "|");
  return historyOf(answers, circumstances)
    .filter(({ role }) => role === "assistant")
    .map(({ parts }) => parts.map(nameOf).join(" "));
}

test("a whole answer goes back as it is", () => {
  const parts = [step, note, signed("s1"), call("output-available"), step, signed("s2"), text("Done.")];
  expect(historyOf([parts])[1]?.parts).toEqual(parts);
});

test("a skipped approval counts as denied, and keeps the reasoning before it", () => {
  expect(historyOf([[step, signed("s"), waiting]])[1]?.parts).toMatchObject([
    step,
    signed("s"),
    { state: "output-denied", approval: { id: "ask", approved: false } },
  ]);
});

test.each<[string, UiPart[], string[]]>([
  ["a provider's note", [step, note], []],
  ["reasoning", [step, note, signed("s")], []],
  ["reasoning and white space", [step, thought(item("rs")), text("\n\n", item("msg"))], []],
  ["reasoning and half a call", [step, signed("s"), call("input-streaming")], []],
  ["a text and then reasoning", [step, text("So.", item("msg")), thought(item("rs"))], ["| text"]],
  ["data of the application", [{ type: "data-title" }, step, note], ["data-title"]],
])("an answer that has only %s leaves nothing loose", (_, parts, expected) => {
  expect(outlineOf([parts])).toEqual(expected);
});

test("items that the provider may lack go as plain content", () => {
  const answer = [step, thought(item("rs")), text("Done.", item("msg"))];
  expect(outlineOf([answer], { ageMs: 28 * dayMs })).toEqual(["| rs msg"]);
  expect(outlineOf([answer], { ageMs: 30 * dayMs })).toEqual(["| text"]);
  expect(outlineOf([answer], { isMovedIn: true })).toEqual(["| text"]);
});

test("signed reasoning ends where the history differs from what the model had, until the answer that goes on", () => {
  const failed = [step, signed("s1"), call("output-error"), step, signed("s2"), text("Sorry.")];
  const later = [step, signed("s3"), approved];
  expect(outlineOf([failed, later])).toEqual(["| s1 output-error | text", "| output-error"]);
  expect(outlineOf([failed, later], { isContinued: true })).toEqual([
    "| s1 output-error | text",
    "| s3 approval-responded",
  ]);
});

test.each([
  ["plain", "approved", true],
  ["automatic", "plain", true],
  ["approved", "ofProvider", true],
  ["approved", "plain", false],
  ["approved", "automatic", false],
  ["approved", "approved", false],
] as const)(
  "signed reasoning needs the order in which the model got the results: %s, %s",
  (first, second, stays) => {
    const kinds = {
      plain: {},
      approved: { approval: { id: "ask", approved: true } },
      automatic: { approval: { id: "ask", approved: true, isAutomatic: true } },
      ofProvider: { providerExecuted: true },
    };
    const calls = [first, second].map((kind, at) =>
      call("output-available", { toolCallId: `c${at}`, ...kinds[kind] }),
    );
    expect(outlineOf([[step, ...calls, step, signed("s"), text("Done.")]])).toEqual([
      `| output-available output-available | ${stays ? "s " : ""}text`,
    ]);
  },
);

test("an approved call of an earlier step gets a result, because no run will give it one", () => {
  const parts = [step, approved, step, text("Meanwhile."), waiting];
  expect(outlineOf([parts], { isContinued: true })).toEqual(["| output-error | text output-denied"]);
});

test("a step without calls is joined to the next", () => {
  expect(outlineOf([[step, text("So."), step, call("output-available"), step, text("Done.")]])).toEqual([
    "| text output-available | text",
  ]);
});

test("calls get ids and inputs that every provider takes", () => {
  const ids = ["call_1", "call_1", "functions.pay:0", "x".repeat(65)];
  const invalid = call("output-error", { input: undefined, rawInput: "{amount" });
  const calls = [...ids.map((toolCallId) => call("output-available", { toolCallId })), invalid];
  const given = historyOf([[step, ...calls]])[1]?.parts.slice(1) ?? [];
  expect(given.map((part) => part["toolCallId"])).toEqual(["call_1", "call_2", "call_3", "call_4", "c"]);
  expect(given.at(-1)?.["input"]).toEqual({ rawInvalidInput: "{amount" });
});

test("a question goes without its blank text", () => {
  const file: UiPart = { type: "file", mediaType: "image/png", url: "data:image/png;base64,AAAA" };
  const tree = new ChatTree();
  tree.add({ node: "1", parent: undefined }, { id: "1", role: "user", parts: [text(" ")] });
  tree.add({ node: "2", parent: "1" }, { id: "2", role: "user", parts: [file, text("")] });
  expect(historyForModel(tree, undefined, 0)).toEqual([{ id: "2", role: "user", parts: [file] }]);
});
