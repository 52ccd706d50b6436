import { expect, test } from "bun:test";
import { summaryOf } from "../../src/readers/summary.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { conversationIn, storedSpans, type WrittenSpan } from "./written-traces.ts";

/** Returns each change of what a recording waits for, message by message. */
async function waitsOf(scenario: string, name: string): Promise<string[]> {
  const { head, contexts } = loadRecording({ scenario, name });
  const whole = await conversationIn(contexts, head.context);
  const messages = whole.messages.map((message) => ({ ...message, isPassed: false }));
  const waits = whole.messages.map(
    (_, at) => summaryOf({ ...whole, messages: messages.slice(0, at + 1) }).waitsFor,
  );
  return waits.filter((each, at) => each !== (waits[at - 1] ?? ""));
}

const cut = "approval of cut";
const input: unknown = expect.stringMatching(/^input: /);

test.each<[string, string, unknown[]]>([
  ["approval", "in-a-node", [input, ""]],
  ["approval", "one-of-two", [input, ""]],
  ["approval", "two-at-once", [expect.any(String), expect.stringMatching(/^input: .*, input: /), input, ""]],
  ["approval", "two-in-turn", [input, "", input, ""]],
  ["graphs", "langchain-python", [cut, "", cut]],
  ["nursery", "adk", [cut, "", cut, "", cut, ""]],
  ["nursery", "ai-sdk", [cut, "", cut, ""]],
  ["nursery", "pydantic-ai", [cut, "", cut, "", cut]],
  ["chat", "langgraph", []],
  ["ferry", "claude", []],
])("%s of %s waits only while a request is open", async (scenario, name, expected) => {
  expect<unknown[]>(await waitsOf(scenario, name)).toEqual(expected);
});

test("an interrupt is closed by a later checkpoint, also without an answer", async () => {
  const { head, contexts } = loadRecording({ scenario: "approval", name: "in-a-node" });
  const whole = await conversationIn(contexts, head.context);
  const messages = whole.messages.filter(
    ({ parts: [part] }) => part?.kind !== "notice" || part.pause?.isAnswer !== true,
  );
  expect(summaryOf({ ...whole, messages }).waitsFor).toBe("");
});

test("a session of OpenAI Agents waits if it ends with a call", async () => {
  expect((await waitsOf("nursery", "openai-agents-python")).at(-1)).toBe(cut);
  expect((await waitsOf("chat", "openai-agents")).at(-1)).toBe("");
});

const named = { "gen_ai.conversation.id": "chat" };
const model = { ...named, "gen_ai.operation.name": "chat" };
const tool = { ...named, "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "cut" };
const node = { ...named, "openinference.span.kind": "CHAIN" };
const held = { id: 2, attributes: tool, error: "ApprovalRequired" };
const interrupted = { id: 2, attributes: node, error: "GraphInterrupt(())" };

test.each<[string, WrittenSpan[], string]>([
  ["a held tool", [held], cut],
  ["a held tool that has run", [held, { id: 3, attributes: tool }], ""],
  ["a held tool and a later answer", [held, { id: 3, attributes: model }], ""],
  ["an interrupted node", [interrupted], "input"],
  ["an interrupted node and a later run", [interrupted, { trace: 2, id: 3, attributes: tool }], ""],
])("the wait of a trace with %s", async (_, spans, expected) => {
  const contexts = await storedSpans([{ id: 1, attributes: model }, ...spans]);
  expect(summaryOf(await conversationIn(contexts, "otel/shop/chat")).waitsFor).toBe(expected);
});
