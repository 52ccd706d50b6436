/** A text stays the same text, and a number keeps its digits: in the transcript, the input, the download and the evidence. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import * as fc from "fast-check";
import { chatRequestOf, createLedgerClient, type TranscriptMessage } from "../../../src/client/index.ts";
import { rawNumber } from "../../../src/core/exact-json.ts";
import { asList, asObject, type JsonObject } from "../../../src/core/json-values.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { callTool } from "../../support/mcp-call.ts";
import { cli } from "../erasing.ts";
import { verify } from "../evidence-data.ts";
import { type RandomRequest, randomRequest } from "./random-requests.ts";
import { traceCalls } from "./traced-calls.ts";

const server = await startInProcessServer(
  new URL("../../../src/server/store-writer.ts", import.meta.url),
  {},
);
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

setDefaultTimeout(120_000);

const model = "gpt-4.1";
const choices = [{ message: { role: "assistant", content: "It costs 19.09." }, finish_reason: "stop" }];
let chats = 0;

async function append(...values: (object | string)[]): Promise<string> {
  const id = `chats/${(chats += 1)}`;
  for (const value of values)
    await client.append(id, {
      key: "call",
      payload: Buffer.from(typeof value === "string" ? value : JSON.stringify(value)),
    });
  return id;
}

function trace(attributes: JsonObject, ...before: JsonObject[]): Promise<string> {
  return traceCalls(url, `chat-${(chats += 1)}`, [
    { history: [], answer: "It costs 19.09.", attributes, before },
  ]);
}

const bodyOf = ({ messages, tools, parameters }: RandomRequest): object => ({
  model,
  messages,
  tools,
  ...parameters,
});
const senders: Record<string, (request: RandomRequest) => Promise<string>> = {
  "one append": (request) => append({ ...bodyOf(request), choices }),
  "two appends": (request) => append(bodyOf(request), { model, choices }),
  "a span with the body": (request) => trace({ "input.value": JSON.stringify(bodyOf(request)) }),
};

/** Of the calls and their results, in order. */
function toolTextsOf(messages: readonly Pick<TranscriptMessage, "parts">[]): string[] {
  return messages
    .flatMap(({ parts }) => parts.filter(({ kind }) => kind === "call" || kind === "result"))
    .flatMap(({ text, result }) => (result === undefined ? [text] : [text, result.text]));
}

function sentToolTextsOf({ messages }: RandomRequest): unknown[] {
  return messages.flatMap(({ role, content, tool_calls }) =>
    role === "tool"
      ? [content]
      : asList(tool_calls)
          .map(asObject)
          .map((call) => asObject(call["function"])["arguments"] ?? asObject(call["custom"])["input"]),
  );
}

/** With the spelling of each number. */
const sorted = (value: object = {}): string[] =>
  Object.entries(
    JSON.parse(JSON.stringify(value), (_, each: unknown, context?: { source?: string }) =>
      typeof each === "number" ? `number ${context?.source}` : each,
    ) as object,
  )
    .map((each) => JSON.stringify(each))
    .toSorted();

async function expectProven(id: string, texts: readonly string[], ...flags: string[]): Promise<string> {
  const { out: file, err } = await cli(url, ["prove", "--conversation", id, ...flags]);
  expect(file, err).toStartWith("<");
  const { code, out } = await verify(file, "--key", await server.server.logKey());
  expect(code, out).toBe(0);
  expect(file).not.toMatch(/"kind":"(?:call|result|data)"[^}]*"words"/);
  const page = file.slice(0, file.indexOf("<script")).replaceAll("&#34;", '"');
  for (const text of texts) expect(page).toContain(text);
  return file;
}

test.each(Object.entries(senders))("random requests come back equal from %s", async (_, send) => {
  await fc.assert(
    fc.asyncProperty(randomRequest, async (request) => {
      const id = await send(request);
      const input = await client.input(id);
      const got = chatRequestOf(input);
      expect(JSON.stringify([got?.model, got?.messages, got?.tools])).toBe(
        JSON.stringify([model, request.messages, request.tools]),
      );
      expect(sorted(got?.parameters)).toEqual(sorted(request.parameters));
      expect([...input.caveats, ...input.requestCaveats]).toEqual([]);
      expect<unknown[]>(toolTextsOf(input.messages)).toEqual(sentToolTextsOf(request));
      expect<unknown[]>(toolTextsOf((await client.conversation(id)).messages)).toEqual(
        sentToolTextsOf(request),
      );
    }),
    { seed: 1990, numRuns: 30 },
  );
});

test.each(["gen_ai.input.messages", "langfuse.observation.input"])(
  "random messages come back equal from %s",
  async (name) => {
    await fc.assert(
      fc.asyncProperty(randomRequest, async ({ messages, tools }) => {
        const id = await trace({
          [name]: JSON.stringify(messages),
          "gen_ai.tool.definitions": JSON.stringify(tools),
        });
        const got = chatRequestOf(await client.input(id));
        expect(JSON.stringify([got?.messages, got?.tools])).toBe(JSON.stringify([messages, tools]));
      }),
      { seed: 1990, numRuns: 20 },
    );
  },
);

const [given, result] = ['{ "order": 7.0, "by": "Zo\\u00eb" }', '{"price": 19.90, "2": 1e3}\n'];
const asked = { id: "call_7Hq2xLp9", type: "function", function: { name: "price", arguments: given } };
const priced = [
  { role: "user", content: "What does it cost?" },
  { role: "assistant", content: null, tool_calls: [asked] },
  { role: "tool", tool_call_id: asked.id, content: result },
];

test("every interface has the texts and the digits", async () => {
  const request = {
    model,
    messages: priced,
    temperature: rawNumber("1.0"),
    seed: rawNumber("9007199254740993"),
  };
  const id = await trace({ "input.value": JSON.stringify(request) });
  await cli(url, ["feedback", id, "--thumb", "down"]);
  const whole = `{"model":"${model}","messages":${JSON.stringify(priced)},"tools":[],"parameters":{"temperature":1.0,"seed":9007199254740993}}`;
  expect((await cli(url, ["conversations", id, "--download"])).out).toContain(`"input":${whole}`);
  expect(await (await fetch(`${url}/v1/inputs/${id}`)).json()).toMatchObject({ request: whole });
  expect(chatRequestOf(await client.input(id))?.parameters["temperature"]).toBe(1);
  for (const flags of [[], ["--input"]])
    expect((await cli(url, ["show", id, ...flags])).out).toContain(result.trim());
  expect(JSON.stringify(await callTool(server, "conversation", { id }))).toContain("19.90");
  for (const flags of [[], ["--complete"]]) await expectProven(id, [given, result], ...flags);
});

test.each([
  [
    "the GenAI conventions",
    {
      "gen_ai.operation.name": "execute_tool",
      "gen_ai.tool.name": "price",
      "gen_ai.tool.call.arguments": given,
      "gen_ai.tool.call.result": result,
    },
  ],
  [
    "OpenInference",
    { "openinference.span.kind": "TOOL", "tool.name": "price", "input.value": given, "output.value": result },
  ],
  [
    "the AI SDK",
    {
      "ai.operationId": "ai.toolCall",
      "ai.toolCall.name": "price",
      "ai.toolCall.args": given,
      "ai.toolCall.result": result,
    },
  ],
  [
    "LangChain's message",
    {
      "openinference.span.kind": "TOOL",
      "tool.name": "price",
      "input.value": given,
      "output.value": JSON.stringify({ type: "tool", data: { tool_call_id: "a", content: result } }),
    },
  ],
])(
  "a tool's span of %s keeps its texts, and is one call with another spelling in the history",
  async (_, span) => {
    const alone = await trace({ "input.value": JSON.stringify(priced.slice(0, 1)) }, span);
    expect(toolTextsOf((await client.conversation(alone)).messages)).toEqual([given, result]);
    const parts = [{ type: "tool_call", name: "price", arguments: { order: 7, by: "Zoë" } }];
    const asking = {
      "gen_ai.operation.name": "chat",
      "gen_ai.input.messages": JSON.stringify(priced.slice(0, 1)),
      "gen_ai.output.messages": JSON.stringify([{ role: "assistant", parts }]),
    };
    const history = [
      priced[0],
      { role: "assistant", tool_calls: [{ function: asked.function }] },
      { role: "tool", content: '{"2":1000,"price":19.9}' },
    ];
    const id = await trace({ "gen_ai.input.messages": JSON.stringify(history) }, asking, span);
    expect(toolTextsOf((await client.conversation(id)).messages)).toEqual(['{"order":7,"by":"Zoë"}', result]);
  },
);

const amounts = '{"price":19.90,"all":[1.0,1e3,9007199254740993]}';
const question = '{"role":"user","content":"What does it cost?"}';
const formats: Record<string, (value: string) => string[]> = {
  Anthropic: (value) => [
    `{"role":"assistant","content":[{"type":"tool_use","id":"a","name":"price","input":${amounts}}]}`,
    `{"role":"user","content":[{"type":"tool_result","tool_use_id":"a","content":${value}}]}`,
  ],
  Gemini: (value) => [
    `{"role":"model","parts":[{"functionCall":{"id":"a","name":"price","args":${amounts}}}]}`,
    `{"role":"user","parts":[{"functionResponse":{"id":"a","name":"price","response":{"result":${value}}}}]}`,
  ],
  "the AI SDK": (value) => [
    `{"role":"assistant","parts":[{"type":"tool-price","toolCallId":"a","state":"output-available","input":${amounts},"output":${value}}]}`,
  ],
};

test.each(Object.entries(formats))(
  "the values in the messages of %s keep their digits",
  async (_, linesOf) => {
    for (const value of ["20.0", amounts]) {
      const lines = [question, ...linesOf(value)];
      for (const id of [
        await append(...lines),
        await trace({ "gen_ai.input.messages": `[${lines.join(",")}]` }),
      ]) {
        expect(toolTextsOf((await client.conversation(id)).messages)).toEqual([amounts, value]);
        expect(await expectProven(id, [amounts, value])).toContain("\npage 4\n");
      }
    }
  },
);

test("a history that spells a value in another way repeats it", async () => {
  const [first = [], again = []] = [amounts, amounts.replace("19.90", "19.9")].map((input) => [
    question,
    `{"role":"assistant","content":[{"type":"tool_use","id":"a","name":"price","input":${input}}]}`,
    '{"role":"user","content":[{"type":"tool_result","tool_use_id":"a","content":"Yes."}]}',
  ]);
  const id = await append(
    `{"messages":[${first.join(",")}]}`,
    `{"messages":[${again.join(",")},{"role":"assistant","content":"Done."}]}`,
  );
  const { messages } = await client.conversation(id);
  expect([toolTextsOf(messages), messages.flatMap(({ earlier }) => earlier)]).toEqual([
    [amounts, "Yes."],
    [],
  ]);
});

test("a request to the Responses API is converted, and the rest is named", async () => {
  const calls = ["a", "b"].map((id) => ({
    type: "function_call",
    call_id: id,
    name: "price",
    arguments: given,
  }));
  const content = [
    { type: "input_text", text: "One." },
    { type: "input_text", text: "Two." },
    { type: "input_image", image_url: "https://example.com/a.png", detail: "low" },
    { type: "input_file", file_id: "file-abc123" },
  ];
  const body = {
    model,
    instructions: "Be brief.",
    input: [
      { type: "message", role: "developer", content: "Quote prices." },
      { role: "user", content },
      { type: "reasoning", id: "rs_1", summary: [{ type: "summary_text", text: "Look it up." }] },
      ...calls,
      ...calls.map(({ call_id }) => ({ type: "function_call_output", call_id, output: result })),
    ],
    tools: [
      { type: "function", name: "price", strict: true, parameters: { type: "object" } },
      { type: "custom", name: "query" },
      { type: "web_search" },
    ],
    reasoning: { effort: "low" },
    max_tool_calls: 3,
    api_key: "not for the download",
  };
  for (const id of [
    await append(body, { model, choices }),
    await trace({ "input.value": JSON.stringify(body) }),
  ]) {
    await cli(url, ["feedback", id, "--thumb", "down"]);
    const line = (await Array.fromAsync(client.flaggedAnswers({ prefix: id }))).find(
      ({ conversation }) => conversation === id,
    );
    expect(line?.input).toEqual({
      model,
      messages: [
        { role: "system", content: "Be brief." },
        { role: "developer", content: "Quote prices." },
        {
          role: "user",
          content: [
            { type: "text", text: "One." },
            { type: "text", text: "Two." },
            { type: "image_url", image_url: { url: "https://example.com/a.png", detail: "low" } },
            { type: "file", file: { file_id: "file-abc123" } },
          ],
        },
        {
          role: "assistant",
          content: null,
          tool_calls: ["a", "b"].map((each) => ({ id: each, type: "function", function: asked.function })),
        },
        ...["a", "b"].map((each) => ({ role: "tool", tool_call_id: each, content: result })),
      ],
      tools: [
        { type: "function", function: { name: "price", strict: true, parameters: { type: "object" } } },
        { type: "custom", custom: { name: "query" } },
      ],
      parameters: { reasoning: { effort: "low" } },
    });
    expect(line?.caveats).toEqual([
      "Chat Completions has no place for reasoning, the provider's tool web_search",
      "these parameters are not in the form of Chat Completions: reasoning",
      "these members of the request are unknown, and are left out: max_tool_calls",
    ]);
  }
});

test.each(["api_key", "api_key_value", "authorizationHeader"])(
  "metadata with %s stays out of a request",
  async (name) => {
    const parameters = { metadata: { [name]: "sk-1" } };
    for (const send of Object.values(senders)) {
      const id = await send({ messages: [{ role: "user", content: "Hi" }], tools: [], parameters });
      expect(JSON.stringify(chatRequestOf(await client.input(id)))).not.toContain("sk-1");
    }
  },
);

test("messages that are spread over attributes keep their roles, names and parts", async () => {
  const [first, second] = ["llm.input_messages.0.message", "llm.input_messages.1.message"];
  const parts = [
    { type: "text", text: "One." },
    { type: "text", text: "Two." },
  ] as const;
  const ids = [
    await trace({
      [`${first}.role`]: "developer",
      [`${first}.content`]: "Be brief.",
      [`${second}.role`]: "user",
      [`${second}.name`]: "first",
      ...Object.fromEntries(
        parts.flatMap((part, at) =>
          Object.entries(part).map(([name, value]) => [
            `${second}.contents.${at}.message_content.${name}`,
            value,
          ]),
        ),
      ),
    }),
    await trace({
      "gen_ai.prompt.0.role": "developer",
      "gen_ai.prompt.0.content": "Be brief.",
      "gen_ai.prompt.1.role": "user",
      "gen_ai.prompt.1.name": "first",
      "gen_ai.prompt.1.content": JSON.stringify(parts),
    }),
  ];
  for (const id of ids)
    expect(chatRequestOf(await client.input(id))?.messages).toEqual([
      { role: "developer", content: "Be brief." },
      { role: "user", name: "first", content: parts },
    ]);
});
