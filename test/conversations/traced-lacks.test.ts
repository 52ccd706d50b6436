/** A traced conversation names what it lacks, and a cause only if its spans prove it. */

import { expect, test } from "bun:test";
import { lacksOf } from "../../src/answers/senders/lacks.ts";
import * as notices from "../../src/readers/formats/otel/lack-caveats.ts";
import { traceRemediesOf } from "../../src/readers/formats/otel/sender-guide.ts";
import { referencedFile } from "../../src/readers/formats/otel/span-caveats.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { pricedChatOf } from "../../src/readers/transcript.ts";
import { withoutEstimates } from "../../src/readers/prices/pricer.ts";
import { readHalves } from "../../src/readers/twins/chat.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { portOf } from "./contexts-port.ts";
import { bike, dog, forBike, forDog, said } from "./span-trees.ts";
import { conversationIn, storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

const call = { "session.id": "chat", "gen_ai.operation.name": "chat", "gen_ai.request.model": "small-1" };
const input = { "gen_ai.input.messages": JSON.stringify([said("user", bike)]) };
const output = { "gen_ai.output.messages": JSON.stringify([said("assistant", forBike)]) };
const usage = { "gen_ai.usage.input_tokens": 9, "gen_ai.usage.output_tokens": 4 };
const streamed = (scope: string, options: object = {}): WrittenSpan => ({
  id: 1,
  scope,
  attributes: {
    ...call,
    ...output,
    "input.value": JSON.stringify({ messages: [{ role: "user", content: bike }], stream: true, ...options }),
  },
});
const spanWith = (...all: object[]): WrittenSpan => ({ id: 1, attributes: Object.assign({}, call, ...all) });
const unshown = notices.unshownText({ text: "the attribute desk.said", canBeNamed: true }, true);
const unused = notices.unusedTokens({ text: "the attribute desk.tokens_used", canBeNamed: true });
const openai = "openinference.instrumentation.openai";

/** The last column has the word by which the remedy of `senders` is known, or nothing if it must not give one. */
test.each<[string, WrittenSpan[], { text: string } | undefined, string]>([
  ["nothing", [spanWith(input, output, usage)], undefined, ""],
  ["all text", [spanWith(usage)], notices.noText, "CAPTURE_MESSAGE_CONTENT"],
  ["text in known attributes", [spanWith(usage, { "desk.said": bike })], unshown, "name attributes"],
  ["the answer", [spanWith(input, usage)], notices.noAnswer, ""],
  ["the question", [spanWith(output, usage)], notices.noQuestion, ""],
  [
    "a result",
    [
      spanWith(input, output, usage),
      {
        id: 2,
        attributes: { ...call, "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "price" },
      },
    ],
    notices.noResult,
    "",
  ],
  [
    "tokens",
    [spanWith(input, output, { "gen_ai.request.max_tokens": 80 })],
    notices.noTokens,
    "gen_ai.usage",
  ],
  [
    "tokens in known attributes",
    [spanWith(input, output, { "desk.tokens_used": 13 })],
    unused,
    "name attributes",
  ],
  ["the usage of a stream", [streamed(openai)], notices.streamWithoutUsage, "pass stream_options"],
  [
    "a usage that it has asked for",
    [streamed(openai, { stream_options: { include_usage: true } })],
    notices.noTokens,
    "gen_ai.usage",
  ],
  [
    "the usage of another API's stream",
    [streamed("openinference.instrumentation.anthropic")],
    notices.noTokens,
    "gen_ai.usage",
  ],
  [
    "the answer and the tokens of a failed call",
    [{ ...spanWith(input), error: "overloaded" }],
    undefined,
    "",
  ],
])("a conversation that lacks %s", async (_, spans, notice, remedy) => {
  const conversation = await conversationIn(await storedSpans(spans), "otel/shop/chat");
  const lacks = lacksOf(conversation, traceRemediesOf(conversation.spans ?? []), false).filter(
    ({ kind }) => kind !== "user",
  );
  expect(summaryOf(conversation).problem).toBe(notice?.text ?? "");
  expect(lacks.map((lack) => lack.remedy)).toEqual(
    notice === undefined ? [] : [remedy && expect.stringContaining(remedy)],
  );
});

test("a trace without a conversation id says so if it has earlier turns", async () => {
  const problemOf = async (...history: object[]): Promise<string> => {
    const messages = { "session.id": undefined, "gen_ai.input.messages": JSON.stringify(history) };
    return summaryOf(
      await conversationIn(await storedSpans([spanWith(messages, output, usage)]), traceContext(1)),
    ).problem;
  };
  expect(await problemOf(said("user", bike))).toBe("");
  expect(await problemOf(said("user", dog), said("assistant", forDog), said("user", bike))).toBe(
    notices.noConversationId.text,
  );
});

test("a chat whose stored half has the words lacks no text", async () => {
  const { head, contexts } = loadRecording({ scenario: "twins", name: "openai-agents" });
  for (const [id, entries] of await storedSpans([spanWith(usage)])) contexts.set(id, entries);
  const halves = await readHalves(portOf(contexts), [head.context, "otel/shop/chat"], {});
  const { chat, summary } = pricedChatOf(halves, withoutEstimates) ?? {};
  expect(halves.map((half) => summaryOf(half).problem)).toEqual(["", notices.noText.text]);
  expect([summary?.problem, chat?.caveats]).toEqual(["", []]);
});

const reference = "@@@langfuseMedia:type=image/png|id=a1|source=bytes@@@";

test.each([
  { type: "image_url", image_url: { url: reference } },
  { type: "image", source: { type: "base64", media_type: "image/png", data: reference } },
])("a part of the type $type that Langfuse has taken out has a notice", async (part) => {
  const asked = { "gen_ai.input.messages": JSON.stringify([{ role: "user", content: [part] }]) };
  const contexts = await storedSpans([spanWith(asked, output, usage)]);
  expect((await conversationIn(contexts, "otel/shop/chat")).caveats).toEqual([referencedFile]);
});
