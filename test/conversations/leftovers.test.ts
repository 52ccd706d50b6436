/** What has arrived is used, or a notice says where it is. A chat that is read rightly has none. */

import { describe, expect, test } from "bun:test";
import { readingFrom } from "../../src/answers/evidence/read-disclosed.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import {
  bareCall,
  estimatedTokens,
  noText,
  uncountedCall,
} from "../../src/readers/formats/otel/lack-caveats.ts";
import { unpackedLimit } from "../../src/readers/formats/otel/shared-contents.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { ReadProgress } from "../../src/readers/read-progress.ts";
import { abridgersOf } from "../../src/readers/abridgement.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { everyRecordingFile, loadRecording } from "../recordings/recordings.ts";
import { portOf } from "./contexts-port.ts";
import { changed, moving, ofCounts, ofTexts, renamingEvents } from "./moved-values.ts";
import { bike, dog, forBike, forDog, said } from "./span-trees.ts";
import { conversationIn, linesOf, storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

const leftover = /that arrived in|for speech, embeddings/;
const problemOf = (conversation: Conversation): string => summaryOf(conversation).problem;
const causesOf = ({ caveats }: Conversation): string[] =>
  caveats.map(({ text }) => text.split(": ")[0] ?? "");

test("of all recordings, only the one with speech has a leftover", async () => {
  const found: string[] = [];
  for (const file of everyRecordingFile.filter(({ path }) => path.includes("/otel/"))) {
    const { head, contexts } = loadRecording(file);
    const conversation = await readConversation(portOf(contexts), head.context);
    const causes = conversation === undefined ? [] : causesOf(conversation);
    found.push(...causes.filter((cause) => leftover.test(cause)).map((cause) => `${file.name}: ${cause}`));
  }
  expect(found).toEqual([`pipecat: ${uncountedCall.text}`]);
});

const places = [
  ["attribute", /the attribute acme\./],
  ["event", /the event acme\.note/],
  ["log record", /the log record acme\.note/],
  ["stray log record", /the log record acme\.note/],
] as const;

describe.each([
  ["orders", "openai+genai"],
  ["orders", "openai+openllmetry"],
  ["orders", "litellm"],
  ["refunds", "anthropic-js"],
  ["parcel", "spring-ai"],
])("%s.%s", (scenario, name) => {
  const { head, contexts } = loadRecording({ scenario, name });

  test.each(places)("with its texts in an unknown %s", async (place, where) => {
    const conversation = await conversationIn(changed(contexts, moving(ofTexts, place)), head.context);
    const isGuessed = place === "attribute" && problemOf(conversation).includes("their meaning is guessed");
    if (!isGuessed) expect(causesOf(conversation).find((cause) => cause.startsWith("text"))).toMatch(where);
    expect(problemOf(conversation)).not.toMatch(/without their messages|has no answer|input .* not recorded/);
    expect(linesOf(conversation.messages).join()).not.toContain("(not recorded)");
  });

  test.each(places)("with its counts in an unknown %s", async (place, where) => {
    const { caveats } = await conversationIn(changed(contexts, moving(ofCounts, place)), head.context);
    const ofTokens = caveats.filter(({ lack }) => lack?.fact === "tokens");
    expect(ofTokens).toMatchObject([{ text: expect.stringMatching(where), affectsSums: true }]);
  });
});

test.each([
  ["orders", "openai+genai-events", "log record"],
  ["orders", "openai+genai-logs+retry", "log record"],
  ["refunds", "strands", "event"],
])("%s.%s with renamed events", async (scenario, name, holder) => {
  const { head, contexts } = loadRecording({ scenario, name });
  const conversation = await conversationIn(changed(contexts, renamingEvents), head.context);
  expect(problemOf(conversation)).toContain(`the ${holder} acme.note`);
  expect(linesOf(conversation.messages).join()).not.toContain("(not recorded)");
});

const inChat = { "session.id": "chat" };
const bare = { ...inChat, "gen_ai.operation.name": "chat", "gen_ai.request.model": "small-1" };
const usage = { "gen_ai.usage.input_tokens": 90, "gen_ai.usage.output_tokens": 4 };
const talk = (answer: string, ...history: object[]): object => ({
  "gen_ai.input.messages": JSON.stringify(history),
  "gen_ai.output.messages": JSON.stringify([said("assistant", answer)]),
});
const call = (more: object = {}): WrittenSpan => ({
  id: 2,
  parent: 1,
  attributes: { ...bare, ...usage, ...talk(forBike, said("user", bike)), ...more },
});
const root = (more: object = {}): WrittenSpan => ({ id: 1, end: 9, attributes: { ...inChat, ...more } });
const beside = (attributes: Record<string, unknown>): WrittenSpan => ({ id: 3, parent: 1, attributes });
const read = async (...spans: WrittenSpan[]): Promise<Conversation> =>
  conversationIn(await storedSpans(spans), "otel/shop/chat");
const tokensIn = (name: string): string => `tokens that arrived in the attribute ${name} are not in the sums`;
const textIn = (name: string): string => `text that arrived in the attribute ${name} is not shown`;
const openLlmetry = "@traceloop/instrumentation-openai";
const embedding = { "gen_ai.operation.name": "embeddings", "gen_ai.request.model": "vectors-1" };

test.each<[string, WrittenSpan[], string[]]>([
  ["a further count", [root(), call({ "desk.draft_tokens": 31 })], [tokensIn("desk.draft_tokens")]],
  ["a copy of a count", [root(), call({ "desk.spent_tokens": 94 })], []],
  ["a count of pictures", [root(), call({ "gen_ai.usage.image.input_tokens": 31 })], []],
  ["a setting", [root(), call({ "desk.max_tokens": 31 })], []],
  ["the sum of a turn", [root({ "desk.total_tokens": 94 }), call()], []],
  ["more than its calls have", [root({ "desk.total_tokens": 500 }), call()], [tokensIn("desk.total_tokens")]],
  ["the size of a document", [root(), call(), beside({ "chunk.page_tokens": 31 })], []],
  [
    "a further count in a response",
    [
      root(),
      call({
        "output.value": JSON.stringify({
          usage: { prompt_tokens: 90, completion_tokens: 4, draft_tokens: 31 },
        }),
      }),
    ],
    [tokensIn("output.value")],
  ],
  [
    "a cost under an unknown name",
    [root(), call({ "gen_ai.bill.cost_usd": 0.5 })],
    ["a cost that arrived in the attribute gen_ai.bill.cost_usd is not in the sums"],
  ],
  ["a copy of a cost", [root({ "llm.turn_cost": 0.5 }), call({ "gen_ai.usage.total_cost": 0.5 })], []],
  ["the cost of an order", [root({ "order.total_cost": 19.9 }), call({ "gen_ai.max_cost": 1 })], []],
  [
    "a call without contents beside a complete one",
    [root(), { ...call(), end: 5 }, beside({ ...bare, "gen_ai.request.model": "alias" })],
    [bareCall.text.split(": ")[0] ?? ""],
  ],
  [
    "tokens that OpenLLMetry may have estimated",
    [root(), { ...call(), scope: openLlmetry }],
    [estimatedTokens.text.split(": ")[0] ?? ""],
  ],
  ["an embedding without tokens", [root(), call(), beside(embedding)], [uncountedCall.text]],
  ["one with tokens", [root(), call(), beside({ ...embedding, "gen_ai.usage.input_tokens": 7 })], []],
  ["a copy of the question", [root({ "desk.question": bike }), call()], []],
  ["another answer", [root({ "desk.answer": forDog }), call()], [textIn("desk.answer")]],
  ["a message", [root(), call({ kept: JSON.stringify([said("user", "Thanks")]) })], [textIn("kept")]],
  ["a description", [root({ "desk.description": forDog, "desk.note": dog }), call()], []],
  [
    "a name that is no plain one",
    [root({ "a; b: <i> answer": forDog }), call()],
    ["text that arrived in an attribute is not shown"],
  ],
  [
    "no text at all, beside a statement",
    [root({ "db.statement": "select all from orders" }), { ...call(), attributes: { ...bare, ...usage } }],
    [noText.text.split(": ")[0] ?? ""],
  ],
  [
    "the result of a tool",
    [
      root(),
      call(),
      beside({
        "gen_ai.operation.name": "execute_tool",
        "gen_ai.tool.name": "price",
        "desk.result": '{"eur":12}',
      }),
    ],
    [textIn("desk.result")],
  ],
])("a chat with %s", async (_, spans, causes) => {
  expect(causesOf(await read(...spans))).toEqual(causes);
  const { bytes } = unpackedLimit;
  unpackedLimit.bytes = 0;
  try {
    expect(causesOf(await read(...spans))).toEqual(causes);
  } finally {
    unpackedLimit.bytes = bytes;
  }
});

test("the tokens of another layer win over OpenLLMetry's estimate within it", async () => {
  const id = { "gen_ai.response.id": "chatcmpl-x7Kq2LmP9aZ4" };
  const estimate = call({ ...id, "gen_ai.usage.input_tokens": 70, "gen_ai.usage.output_tokens": 3 });
  const conversation = await read(
    root(),
    { ...call(id), end: 8 },
    { ...estimate, id: 3, parent: 2, scope: openLlmetry },
  );
  expect(summaryOf(conversation)).toMatchObject({ inputTokens: 90n, problem: "" });
});

describe.each(["whole", "lossless", "brief"] as const)("a %s reading", (detail) => {
  const long = "word ".repeat(4000);
  const causesWith = async (...spans: WrittenSpan[]): Promise<string[] | undefined> => {
    const port = portOf(await storedSpans([root({ "desk.answer": forDog }), ...spans]));
    const progress = new ReadProgress(abridgersOf[detail]());
    const conversation = await readConversation(port, "otel/shop/chat", { progress });
    return conversation && causesOf(conversation);
  };

  test("does not miss a text that is deep in a result", async () => {
    const tool = { "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "price" };
    const result = { "gen_ai.tool.call.result": long + forDog + long };
    expect(await causesWith(call(), beside({ ...tool, ...result }))).toEqual([]);
  });

  test("does not miss one that is deep in a message", async () => {
    expect(await causesWith(call(talk(forBike, said("user", long + forDog + long))))).toEqual([]);
  });

  test("misses a text if it has left nothing out", async () => {
    expect(await causesWith(call())).toEqual([textIn("desk.answer")]);
  });
});

test("evidence has the stand-in that released programs know", async () => {
  const conversation = await read({ id: 1, attributes: { ...bare, ...usage, "desk.said": bike } });
  const contextIds = new Set(conversation.members.map(({ contextId }) => contextId));
  const { reading } = await readingFrom(conversation, { contextIds, missing: new Set() }, {});
  expect(linesOf(conversation.messages)).toEqual(["notice: (not read)"]);
  expect(reading.messages.flatMap(({ parts }) => parts.map(({ text }) => text))).toEqual(["(not recorded)"]);
});

describe("a trace without messages", () => {
  const silent: WrittenSpan = { trace: 2, id: 20, name: "rate", attributes: inChat };
  const history = [said("user", bike), said("assistant", forBike), said("user", dog)];
  const later: WrittenSpan = {
    trace: 3,
    id: 30,
    attributes: { ...bare, ...usage, ...talk(forDog, ...history) },
  };

  test("has a line between the turns, and no notice", async () => {
    const conversation = await read(root(), call(), silent, later);
    expect(linesOf(conversation.messages).slice(1, 4)).toEqual([
      `assistant: ${forBike}`,
      "notice: A trace without messages",
      `user: ${dog}`,
    ]);
    expect(conversation.messages[2]?.contextId).toBe(traceContext(2));
    expect(problemOf(conversation)).toBe("");
  });

  test("names the text that it has", async () => {
    const withText = { ...silent, attributes: { ...inChat, "desk.output": forDog } };
    expect(causesOf(await read(root(), call(), withText))).toEqual([textIn("desk.output")]);
  });

  test("is no conversation by itself", async () => {
    const contexts = await storedSpans([silent]);
    expect((await readConversation(portOf(contexts), "otel/shop/chat"))?.messages ?? []).toEqual([]);
  });
});
