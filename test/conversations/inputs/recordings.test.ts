/** The inputs of all answers that real libraries have traced. */

import { expect, test } from "bun:test";
import { ChatAnswers, isAnswer } from "../../../src/answers/inputs/chat-answers.ts";
import { ChatInputs } from "../../../src/answers/inputs/model-input.ts";
import type { ModelInput } from "../../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { withoutEstimates } from "../../../src/readers/prices/pricer.ts";
import { joinedChat, readHalves } from "../../../src/readers/twins/chat.ts";
import { loadRecording, recordingFiles } from "../../recordings/recordings.ts";
import { portOf } from "../contexts-port.ts";

async function inputsOf(scenario: string, name: string): Promise<ModelInput[]> {
  const { head, contexts } = loadRecording({ scenario, name });
  const port = portOf(contexts);
  const chat = joinedChat(
    await readHalves(port, scenario === "twins" ? [...contexts.keys()] : [head.context], {}),
  );
  if (chat === undefined) throw new Error("the recording has no conversation");
  const [answers, inputs] = [new ChatAnswers(chat), new ChatInputs(port, chat, withoutEstimates)];
  return await Array.fromAsync(answers.messages.filter(isAnswer), (answer) =>
    inputs.inputAt(answers.addressOf(answer)),
  );
}

const namesOf = (scenario: string): string[] => recordingFiles(scenario).map(({ name }) => name);
const isOfChat = ({ answer, missing }: ModelInput): boolean => answer?.agent === "" && missing === undefined;
const changesOf = ({ changes }: ModelInput): unknown[] =>
  Object.values(changes ?? {})
    .filter(Array.isArray)
    .flat();
const withoutContents = ["adk", "openai+genai-no-content"];

test.each(
  namesOf("orders").filter((name) => ![...withoutContents, "openai+openinference+trimmed"].includes(name)),
)("%s: each call has its own history, and nothing has changed or is unsent", async (name) => {
  const inputs = await inputsOf("orders", name);
  expect([...new Set(inputs.map(({ messages }) => messages.length))]).toEqual([1, 3, 5, 7, 9]);
  for (const input of inputs) {
    expect(input.instructions).toStartWith("You help with orders.");
    expect([changesOf(input), input.history?.unsentCount, input.history?.unknown]).toEqual([[], 0, ""]);
  }
});

test.each(namesOf("orders").filter((name) => /^(?:adk\+|ai-sdk|langgraph|pydantic)|responses/.test(name)))(
  "%s: the tools have their schemas",
  async (name) => {
    const { tools, toolsKnown } = (await inputsOf("orders", name))[0] ?? {};
    expect([tools?.map((tool) => tool.name), toolsKnown]).toEqual([["find_order", "refund_order"], true]);
    expect(JSON.parse(tools?.[0]?.schema ?? "")).toHaveProperty("properties.order");
  },
);

test.each(withoutContents)("%s: a span without contents says so", async (name) => {
  for (const input of await inputsOf("orders", name))
    expect(input).toMatchObject({
      missing: { kind: "no-content" },
      messages: [],
      model: expect.stringMatching(/./),
    });
});

/** Their records lack the requests; those of Groq have them only until a history has a tool call. */
const withoutRequests = [
  "adk-js",
  "bedrock+openllmetry+no-metrics",
  "claude-agent",
  "claude-agent+traces",
  "groq+openllmetry",
];

test.each(withoutRequests)("%s: a call without its request says so", async (name) => {
  const lacking = (await inputsOf("refunds", name)).filter(({ messages }) => messages.length === 0);
  expect(lacking.length).toBeGreaterThan(4);
  expect(new Set(lacking.map(({ missing }) => missing?.kind))).toEqual(new Set(["no-content"]));
});

test.each(namesOf("refunds").filter((name) => !withoutRequests.includes(name)))(
  "%s: the chat's agent keeps its tools and instructions",
  async (name) => {
    const inputs = (await inputsOf("refunds", name)).filter(isOfChat);
    expect(inputs.length).toBeGreaterThan(4);
    expect(inputs.flatMap(changesOf)).toEqual([]);
    expect(inputs.filter(({ toolsKnown, tools }) => toolsKnown && tools.length === 0)).toEqual([]);
    // An extraction is given no history.
    const unsentOfSecond = name.startsWith("instructor") ? 2 : 0;
    expect(inputs.slice(0, 2).map(({ history }) => history?.unsentCount)).toEqual([0, unsentOfSecond]);
  },
);

test.each([
  ["refunds", "claude-agent+traces.2", "Where are orders 7 and 8?"],
  ["ferry", "claude-otel+traces.2", "When does the ferry leave?"],
])("%s.%s: Claude Code's spans have a part of each request", async (scenario, name, question) => {
  const inputs = await inputsOf(scenario, name);
  expect(inputs[0]?.messages).toMatchObject([{ role: "user", parts: [{ text: question }] }]);
  expect(inputs.slice(0, 2).map(({ messages }) => messages.length)).toEqual([1, 3]);
  expect(inputs[1]?.history).toMatchObject({
    unsentCount: 0,
    unknown: expect.stringContaining("incomplete"),
  });
});

test("a window over the history lacks the first turn, and then also the question of a crashed turn", async () => {
  const inputs = (await inputsOf("refunds", "anthropic-sdk+logfire")).filter(isOfChat);
  const first = [
    "Where are orders 7 and 8?",
    "call find_order, call find_order",
    "Order 7 was lost, and order 8 has arrived.",
  ];
  expect(inputs.map(({ history }) => history?.unsent.map(({ excerpt }) => excerpt))).toEqual([
    ...Array.from({ length: 5 }, () => []),
    first,
    [...first, "Yes."],
  ]);
  // Of the two questions "Yes.", it is the later one.
  expect(inputs.at(-1)?.history?.unsent.at(-1)?.message?.contextId).toBe(
    inputs.at(-2)?.answer?.contextId ?? "",
  );
});

test("nothing is unsent where the provider holds the history, although the spans do not name the link", async () => {
  const inputs = (await inputsOf("refunds", "openai-sdk+openllmetry+responses+chained+stream")).filter(
    isOfChat,
  );
  for (const { history } of inputs.slice(1))
    expect(history).toMatchObject({ unsentCount: 0, unknown: expect.stringContaining("provider") });
});

test("the tool runner's span with only the new messages is marked as a part", async () => {
  expect((await inputsOf("refunds", "anthropic-js"))[1]).toMatchObject({
    history: { unsentCount: 0, unknown: expect.stringContaining("incomplete") },
    caveats: [expect.stringContaining("only the messages that were added")],
  });
});

test("documents belong to the subagent that has searched", async () => {
  const inputs = (await inputsOf("refunds", "langchain+langfuse")).filter(
    ({ documents }) => documents.length > 0,
  );
  const document = { name: "policy.md", inRequest: true };
  expect(inputs).toMatchObject([{ answer: { agent: "ask_expert" }, documents: [document, document] }]);
});

test("an answer that the framework takes from a call has that call's input", async () => {
  const inputs = await inputsOf("refunds", "smolagents+openinference");
  const [, call, , given] = inputs;
  expect(given?.caveats).toEqual([expect.stringContaining("reworded")]);
  expect(given?.record).toEqual(call?.record);
});

test.each(["langchain+openinference", "pydantic-ai", "adk", "openai-agents"])(
  "%s: a stored answer has the request of its traced copy",
  async (name) => {
    const first = (await inputsOf("twins", name)).find(
      ({ answer }) => answer?.contextId.startsWith("otel/") === false,
    );
    expect(first?.instructions).toStartWith("You help with orders.");
    expect(first?.record?.contextId).toStartWith("otel/traces/");
  },
);

test.each([
  ["chat", "langgraph-python", "a checkpointer"],
  ["chat", "openai-agents", "the store"],
  ["ferry", "codex", "a coding agent's transcript"],
  ["ferry", "claude-otel+traces", "a coding agent's telemetry"],
])("%s %s has no requests, and none is rebuilt", async (scenario, name, cause) => {
  const inputs = await inputsOf(scenario, name);
  expect(inputs.length).toBeGreaterThan(0);
  for (const { missing, messages, instructions, history } of inputs) {
    expect(missing?.cause).toStartWith(cause);
    expect([messages, instructions, history]).toEqual([[], "", undefined]);
  }
});
