/** The sums of traces, wherever and however the counts of tokens are sent. */

import { describe, expect, test } from "bun:test";
import type { JsonObject } from "../../src/core/json-values.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { guessedTokens } from "../../src/readers/formats/otel/lack-caveats.ts";
import { runningTotals, unknownDialect } from "../../src/readers/formats/otel/span-caveats.ts";
import { guessOf } from "../../src/readers/formats/otel/unknown-dialect.ts";
import { conversationIn, linesOf, storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

const said = (role: string, content: string): string => JSON.stringify([{ role, content }]);
const call = { "gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4.1" };
const chat = {
  ...call,
  "gen_ai.input.messages": said("user", "Open?"),
  "gen_ai.output.messages": said("assistant", "Yes."),
};
const known = (input: number, output: number): JsonObject => ({
  "gen_ai.usage.input_tokens": input,
  "gen_ai.usage.output_tokens": output,
});
const langfuse = (usage: JsonObject): JsonObject => ({
  "langfuse.observation.usage_details": JSON.stringify(usage),
});

/** The log records are written in the span with the id 1. */
async function read(spans: readonly WrittenSpan[], logs: readonly JsonObject[] = []): Promise<Conversation> {
  const contexts = await storedSpans(spans);
  const entries = contexts.get(traceContext(1)) ?? [];
  for (const [first, log] of logs.map((each) => [entries[0], each] as const)) {
    if (first === undefined) throw new Error("no span is stored");
    const place = { traceId: "1".padStart(32, "0"), spanId: "1".padStart(16, "0"), timeUnixNano: "2000000" };
    const payload = new TextEncoder().encode(JSON.stringify({ ...place, resource: {}, scope: {}, ...log }));
    entries.push({ ...first, key: "log", payload, sequence: BigInt(entries.length + 1) });
  }
  return await conversationIn(contexts, traceContext(1));
}

/** Returns the input, the output, and the cached input. */
function sumsOf({ messages }: Conversation): number[] {
  return (["input", "output", "cached"] as const).map((count) =>
    messages.reduce((sum, { tokens }) => sum + (tokens?.[count] ?? 0), 0),
  );
}

const caveatsOf = ({ caveats }: Conversation): string[] => caveats.map(({ text }) => text);
const anthropic = { input_tokens: 600, cache_read_input_tokens: 400, output_tokens: 20 };

describe("a call of 1000 tokens, 400 of them cached, and 20 of output", () => {
  test.each<[string, JsonObject]>([
    ["another spelling of a part", { ...known(1000, 20), "gen_ai.usage.input_tokens.cached": 400 }],
    ["a part under an own name", { ...known(1000, 20), "shop.cachedTokens": "400", "shop.max_tokens": 9 }],
    [
      "texts with a decimal point",
      { ...known(0, 20), "gen_ai.usage.input_tokens": "1000.0", "gen_ai.usage.cached_tokens": "400.0" },
    ],
    ["own names", { "shop.cached_input_tokens": 400, "shop.tokens.in": 1000, "shop.tokens.out": 20 }],
    [
      "a known name after an own one",
      { "shop.input_tokens": 7, ...known(1000, 20), "ai.usage.cachedInputTokens": 400 },
    ],
    [
      "a total with the cache on top",
      { ...known(600, 20), cached_tokens: 400, "gen_ai.usage.total_tokens": 1020 },
    ],
    [
      "a total with the cache and the reasoning on top",
      { ...known(600, 15), cached_tokens: 400, reasoning_tokens: 5, "gen_ai.usage.total_tokens": 1020 },
    ],
    ["Anthropic's names", anthropic],
    [
      "Anthropic's names with a total that denies them",
      { ...anthropic, input_tokens: 1000, total_tokens: 1020 },
    ],
    [
      "Anthropic's cache beside OpenAI's input",
      { prompt_tokens: 1000, cache_read_input_tokens: 400, completion_tokens: 20 },
    ],
    [
      "Anthropic's usage beside its bare input",
      { ...known(600, 20), "shop.usage": JSON.stringify(anthropic) },
    ],
    [
      "hits and misses",
      { prompt_cache_hit_tokens: 400, prompt_cache_miss_tokens: 600, completion_tokens: 20 },
    ],
    [
      "Gemini's response",
      {
        "shop.reply": JSON.stringify({
          usageMetadata: {
            promptTokenCount: 1000,
            cachedContentTokenCount: 400,
            candidatesTokenCount: 15,
            thoughtsTokenCount: 5,
          },
        }),
      },
    ],
    [
      "Ollama's response",
      {
        "output.value": JSON.stringify({ model: "m", prompt_eval_count: 1000, eval_count: 20 }),
        cached_tokens: 400,
      },
    ],
    ["Langfuse's parts", langfuse({ input: 600, input_cached_tokens: 400, output: 15, output_reasoning: 5 })],
    [
      "Langfuse's parts within a total",
      langfuse({ input: 1000, input_cached_tokens: 400, output: 20, total: 1020 }),
    ],
    [
      "Langfuse's cache in two parts",
      langfuse({ input: 600, input_cached_tokens: 300, input_cached_audio_tokens: 100, output: 20 }),
    ],
    [
      "Langfuse's cache with an unknown word",
      langfuse({ input: 600, input_cache_read: 100, input_batch_cache_read: 300, output: 20 }),
    ],
    [
      "the provider's names beside Langfuse's",
      langfuse({ input: 600, input_tokens: 600, input_cache_read: 400, output: 20, output_tokens: 20 }),
    ],
    [
      "usual names after unusual ones of a dialect",
      {
        "gen_ai.usage.total_input_tokens": 9000,
        "gen_ai.response.tokens": 1020,
        "gen_ai.usage.prompt_tokens": 1000,
        "llm.token_count.completion": 20,
        cached_tokens: 400,
      },
    ],
    [
      "OpenAI's input in Langfuse",
      langfuse({ prompt_tokens: 1000, cache_read_input_tokens: 400, completion_tokens: 20 }),
    ],
  ])("%s", async (_, counts) => {
    expect(sumsOf(await read([{ id: 1, attributes: { ...chat, ...counts } }]))).toEqual([1000, 20, 400]);
  });

  const whole = { ...known(1000, 20), "gen_ai.usage.cache_read.input_tokens": 400 };
  const guessed = { "shop.input_tokens": 7, "shop.output_tokens": 3 };
  const details = { eventName: "gen_ai.client.inference.operation.details", attributes: whole };

  test.each<[string, WrittenSpan[], JsonObject[]?]>([
    [
      "an event beats a guess",
      [{ id: 1, attributes: { ...chat, ...guessed }, events: [{ name: "done", attributes: whole }] }],
    ],
    ["a log record beats a guess", [{ id: 1, attributes: { ...chat, ...guessed } }], [details]],
    ["a log record beside counts of 0", [{ id: 1, attributes: { ...chat, ...known(0, 0) } }], [details]],
    ["a log record's body", [{ id: 1, attributes: chat }], [{ eventName: "done", body: whole }]],
    [
      "a log record in the span around the call",
      [
        { id: 1, end: 9 },
        { id: 2, parent: 1, attributes: chat },
      ],
      [details],
    ],
    [
      "a log record adds a part",
      [{ id: 1, attributes: { ...chat, ...known(1000, 20) } }],
      [
        {
          eventName: "response",
          attributes: { input_token_count: 1000, output_token_count: 20, cached_content_token_count: 400 },
        },
      ],
    ],
    ["a log record's guess loses", [{ id: 1, attributes: { ...chat, ...whole } }], [{ attributes: guessed }]],
    ["any event in place of a span", [{ id: 1 }], [{ eventName: "done", attributes: { ...chat, ...whole } }]],
    [
      "two events for one call",
      [{ id: 1 }],
      [
        { eventName: "turn", attributes: { ...call, ...whole } },
        { ...details, attributes: { ...chat, ...whole } },
      ],
    ],
    [
      "a child beats a guess",
      [
        { id: 1, end: 9, attributes: { "shop.model": "m", ...guessed } },
        { id: 2, parent: 1, attributes: { ...chat, ...whole } },
      ],
    ],
    [
      "a parent beats a guess",
      [
        { id: 1, end: 9, attributes: { ...chat, ...whole } },
        { id: 2, parent: 1, attributes: { "shop.model": "m", ...guessed } },
      ],
    ],
  ])("%s", async (_, spans, logs = []) => {
    expect(sumsOf(await read(spans, logs))).toEqual([1000, 20, 400]);
  });
});

test.each<[string, JsonObject]>([
  ["the counts of another call", { "summary.input_tokens": 70, "summary.cached_tokens": 40 }],
  ["the usage in a request", { "shop.request": JSON.stringify({ last: { usage: { cached_tokens: 40 } } }) }],
  ["an answer in JSON", { "output.value": JSON.stringify({ cached_tokens: 40 }) }],
  ["a member of a list", { "shop.history.0.cached_tokens": 40 }],
  ["a setting of the conventions", { "gen_ai.request.reasoning.tokens": 4096 }],
  ["one among own settings", { "shop.settings.reasoning_tokens": 4096 }],
  ["one in JSON", { "shop.model_config": JSON.stringify({ thinking_tokens: 4096 }) }],
  ["a price", { "shop.pricing.cached_tokens": 2 }],
  ["a question in JSON", { "shop.question": JSON.stringify({ cached_tokens: 40 }) }],
  ["a tool's result", { "shop.tool_result": JSON.stringify({ cached_tokens: 40 }) }],
  ["an answer within a response", { "shop.reply": JSON.stringify({ parsed: { cached_tokens: 40 } }) }],
])("%s changes no sum", async (_, others) => {
  const attributes = { ...chat, ...known(1000, 20), ...others };
  expect(sumsOf(await read([{ id: 1, attributes }]))).toEqual([1000, 20, 0]);
});

test.each(["gen_ai.user.message", "gen_ai.tool.message", "gen_ai.choice"])(
  "the JSON in a %s is no usage",
  async (name) => {
    const events = [{ name, attributes: { message: JSON.stringify({ usage: anthropic }) } }];
    expect(sumsOf(await read([{ id: 1, attributes: chat, events }]))).toEqual([0, 0, 0]);
  },
);

describe("a guessed part that exceeds the known whole", () => {
  test.each(["user.monthly.cached_tokens", "user.monthly.reasoning_tokens"])(
    "%s is left over",
    async (name) => {
      const conversation = await read([{ id: 1, attributes: { ...chat, ...known(1000, 20), [name]: 9000 } }]);
      expect(sumsOf(conversation)).toEqual([1000, 20, 0]);
      expect(caveatsOf(conversation)).toEqual([expect.stringContaining(`${name} are not in the sums`)]);
    },
  );

  test.each<[string, JsonObject]>([
    ["in the family of the known names", { "gen_ai.response.cached_tokens": 900 }],
    ["with a known total", { "shop.cached_tokens": 900, "gen_ai.usage.total_tokens": 1020 }],
    ["with its own total", { "shop.cached_tokens": 900, "shop.total_tokens": 1020 }],
    ["beside the same input", { "shop.cached_tokens": 900, "shop.input_tokens": 100 }],
  ])("is added %s", async (_, counts) => {
    const conversation = await read([{ id: 1, attributes: { ...chat, ...known(100, 20), ...counts } }]);
    expect([sumsOf(conversation), caveatsOf(conversation)]).toEqual([[1000, 20, 900], []]);
  });
});

test.each<[string, JsonObject, number]>([
  ["a tokenizer is no call", { "prompt.token_count": 990 }, 1000],
  ["both sides make a call", { "prompt.token_count": 990, "completion.token_count": 9 }, 1990],
  ["a provider's name makes a call", { "shop.prompt_tokens": 990 }, 1990],
])("beside a model, %s", async (_, counts, input) => {
  const conversation = await read([
    { id: 1, end: 9 },
    { id: 2, parent: 1, attributes: { "shop.model": "gpt-4.1", ...counts } },
    { id: 4, parent: 1, attributes: { ...chat, ...known(1000, 20) } },
  ]);
  expect(sumsOf(conversation)[0]).toBe(input);
});

describe("a call without known counts", () => {
  const counts = { input_tokens: 9000, output_tokens: 400 };
  const ollama = { model: "m", prompt_eval_count: 9000, eval_count: 400 };

  test.each<[string, JsonObject, JsonObject[], string[]]>([
    ["own names", counts, [], [guessedTokens.text]],
    ["a log record", {}, [{ eventName: "billing.month", attributes: counts }], [guessedTokens.text]],
    [
      "an answer in JSON",
      { "output.value": JSON.stringify({ model: "m", ...counts }) },
      [],
      [guessedTokens.text],
    ],
    ["Ollama's response", { "output.value": JSON.stringify(ollama) }, [], []],
  ])("says whether those in %s are guessed", async (_, others, logs, caveats) => {
    const conversation = await read([{ id: 1, attributes: { ...chat, ...others } }], logs);
    expect([sumsOf(conversation), caveatsOf(conversation)]).toEqual([[9000, 400, 0], caveats]);
  });

  test("takes no limit for one", async () => {
    const attributes = { ...chat, "model_max.input_tokens": 128_000, "context_window.input_tokens": 9 };
    expect(sumsOf(await read([{ id: 1, attributes }]))).toEqual([0, 0, 0]);
  });
});

test.each<[string, JsonObject, string[]]>([
  ["messages on a marked call are no guess", { ...call, input: said("user", "Open?") }, []],
  ["a bare text is one", { ...call, input: "Open?" }, [unknownDialect.text]],
  ["so are messages on any other span", { input: said("user", "Open?") }, [unknownDialect.text]],
])("in a plain input, %s", async (_, attributes, caveats) => {
  const conversation = await read([{ id: 1, attributes: { ...attributes, ...known(9, 1), output: "Yes." } }]);
  expect(linesOf(conversation.messages)).toEqual(["user: Open?", "assistant: Yes."]);
  expect(caveatsOf(conversation)).toEqual(caveats);
});

test("logged instructions do not replace a guessed question", async () => {
  const attributes = { ...call, ...known(9, 1), "shop.prompt": "Open?", "shop.reply": "Yes." };
  const logged = { eventName: "gen_ai.system.message", body: { content: "Be brief." } };
  expect(linesOf((await read([{ id: 1, attributes }], [logged])).messages)).toContain("user: Open?");
});

test("a known name is not guessed to be something else", () => {
  const attributes = {
    "gen_ai.tool.call.result": said("user", "Open?"),
    "input.value": said("assistant", "Yes."),
  };
  expect(guessOf(attributes)).toEqual({});
});

test("the messages in log records beat guessed ones", async () => {
  const attributes = { ...call, ...known(9, 1), "shop.prompt": "Template one", "shop.reply": "Cut short" };
  const logged = { eventName: "gen_ai.client.inference.operation.details", attributes: chat };
  const conversation = await read([{ id: 1, attributes }], [logged]);
  expect(linesOf(conversation.messages)).toEqual(["user: Open?", "assistant: Yes."]);
  expect(caveatsOf(conversation)).not.toContain(unknownDialect.text);
});

test("the messages of a known layer beat a longer guess", async () => {
  const drafts = ["Draft", "Notes", "Template"].map((content) => ({ role: "user", content }));
  const conversation = await read([
    { id: 1, end: 9, attributes: { "shop.messages": JSON.stringify(drafts) } },
    { id: 2, parent: 1, attributes: { ...chat, ...known(9, 1) } },
  ]);
  expect(linesOf(conversation.messages)).toEqual(["user: Open?", "assistant: Yes."]);
});

describe("a loop of tools in Spring AI", () => {
  const advisor = { "spring.ai.kind": "advisor", "spring.ai.advisor.name": "call" };
  const loop = (around: JsonObject, ...counts: (readonly [number, number])[]): WrittenSpan[] => [
    { id: 1, end: 99, attributes: around },
    ...counts.flatMap(([input, output], at) => [
      { id: 10 * at + 5, parent: 1, attributes: { "spring.ai.kind": "tool_call" } },
      { id: 10 * at + 7, parent: 1, attributes: { ...chat, ...known(input, output) } },
    ]),
  ];

  test.each<[string, WrittenSpan[], number[], boolean]>([
    ["running totals", loop(advisor, [100, 5], [210, 11], [330, 18]), [330, 18, 0], false],
    ["counts that cannot be totals", loop(advisor, [100, 5], [150, 11]), [250, 16, 0], false],
    ["a shorter answer after a long result", loop(advisor, [100, 5], [900, 4]), [1000, 9, 0], false],
    ["a loop that the application may have run", loop({}, [100, 5], [210, 11]), [310, 16, 0], true],
  ])("%s", async (_, spans, sums, isDoubted) => {
    const conversation = await read(spans);
    expect([sumsOf(conversation), caveatsOf(conversation).includes(runningTotals.text)]).toEqual([
      sums,
      isDoubted,
    ]);
  });
});

test("a count with a decimal point is left over like any other", async () => {
  const noticesFor = async (count: string): Promise<string[]> =>
    caveatsOf(
      await read([
        { id: 1, attributes: { ...chat, ...known(1000, 20), "user.monthly.cached_tokens": count } },
      ]),
    );
  expect(await noticesFor("5000.0")).toEqual([expect.stringContaining("user.monthly.cached_tokens")]);
  expect(await noticesFor("5000.0")).toEqual(await noticesFor("5000"));
});
