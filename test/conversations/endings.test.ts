/** How an answer has ended, and when its turn has failed by that, in shapes that the recordings lack. */

import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import type { Conversation } from "../../src/readers/conversation.ts";
import { isFlagged } from "../../src/readers/endings.ts";
import { finishOfFailure, isCancellation } from "../../src/readers/formats/response/failure-texts.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { portOf } from "./contexts-port.ts";
import {
  bike,
  dog,
  failed,
  forBike,
  model,
  type Node,
  ofKind,
  read,
  request,
  rules,
  run,
} from "./span-trees.ts";
import { entriesOf, type Line } from "./stored-lines.ts";
import { conversationIn, storedSpans, type WrittenSpan } from "./written-traces.ts";

/** One word for each step but the questions: its mark or its kind, with `!` if it has failed. */
function outcomeOf(conversation: Conversation): string {
  return stepsOf(conversation)
    .filter(({ kind }) => kind !== "user")
    .map(({ kind, finish, status }) => {
      const word = isFlagged(finish) ? finish : kind;
      return status === "error" ? `${word}!` : word;
    })
    .join(" ");
}

async function stored(lines: readonly Line[]): Promise<Conversation> {
  const conversation = await readConversation(portOf(new Map([["chat", entriesOf(lines)]])), "chat");
  if (conversation === undefined) throw new Error("the entries are no conversation");
  return conversation;
}

describe("plain messages", () => {
  const question = { role: "user", content: bike };
  const answer = (content: unknown, finish_reason?: string, more: object = {}): object => ({
    role: "assistant",
    content,
    finish_reason,
    ...more,
  });
  const calling = (content: string | null): object =>
    answer(content, "tool_calls", {
      tool_calls: [{ id: "1", function: { name: "price", arguments: "{}" } }],
    });
  const result = (content = "3", is_error = false): object => ({
    role: "tool",
    tool_call_id: "1",
    content,
    is_error,
  });
  const usage = (completion_tokens: number): object => ({ usage: { prompt_tokens: 9, completion_tokens } });

  test.each<[string, object[], string]>([
    ["a cut text", [answer("Bikes", "length")], "length"],
    ["no text at the limit", [answer("", "length")], "length!"],
    ["only reasoning at the limit", [answer("", "length", { reasoning_content: "Hm." })], "length!"],
    ["only reasoning", [answer(null, "stop", { reasoning_content: "Hm." })], "empty!"],
    ["white space", [answer("\n\n", "stop")], "empty!"],
    [
      "a filtered choice",
      [{ choices: [{ finish_reason: "content_filter", message: answer(null) }] }],
      "filtered!",
    ],
    ["a cut choice", [{ choices: [{ finish_reason: "length", message: answer("Bikes") }] }], "length"],
    [
      "a response without output",
      [
        {
          object: "response",
          status: "incomplete",
          incomplete_details: { reason: "max_output_tokens" },
          output: [{ id: "rs_1", type: "reasoning", summary: [] }],
          ...usage(80),
        },
      ],
      "length!",
    ],
    [
      "a response that asks for an approval",
      [{ object: "response", status: "completed", output: [{ type: "mcp_approval_request", id: "1" }] }],
      "",
    ],
    ["the beginning of a stream", [answer([], undefined, { stop_reason: null, ...usage(1) })], "model"],
    ["a refusal", [answer(null, "stop", { refusal: "No." })], "refused"],
    ["a refusal without text", [answer([], undefined, { stop_reason: "refusal" })], "refused!"],
    ["no tokens of text", [answer("", undefined, usage(1))], "empty!"],
    ["a row that was logged without its text", [answer("", undefined, usage(40))], "model"],
    ["a placeholder", [answer("")], ""],
    ["contents that were left out", [answer(undefined, "length", usage(40))], "length"],
    ["speech", [answer(null, "stop", { audio: { id: "audio_1" } })], "model"],
    ["a retry that answers", [answer("", "content_filter"), answer(forBike, "stop")], "filtered model"],
    ["a retry that is empty too", [answer("", "stop"), answer("", "stop")], "empty empty!"],
    ["a new question", [answer("", "stop"), { role: "user", content: dog }, answer("Free.")], "empty! model"],
    ["only a tool call", [calling(null)], "model tool"],
    [
      "silence after a text and a tool",
      [calling(forBike), result(), answer([], "end_turn", usage(3))],
      "model tool model",
    ],
    ["silence after only a tool", [calling(null), result(), answer([], "end_turn")], "model tool empty!"],
    [
      "silence after a structured result",
      [
        answer([{ type: "tool_use", id: "1", name: "StructuredOutput", input: {} }]),
        result(),
        answer([], "end_turn", usage(3)),
      ],
      "model tool model",
    ],
    [
      "a filter after an announcement",
      [calling("One moment."), result(), answer("", "safety")],
      "model tool filtered!",
    ],
    ["a filter after a whole answer", [answer(forBike, "stop"), answer("", "safety")], "model filtered"],
    ["an abort", [answer("Bikes", undefined, { error: "AbortError: The user aborted a request." })], "model"],
    ["a timeout", [answer("Bikes", undefined, { error: "AbortError: aborted due to timeout" })], "model!"],
    ["an aborted tool", [calling(null), result("CancelledError()", true)], "model tool"],
    [
      "a tool that aborts its request",
      [calling(null), result("AbortError", true), answer("Sorry.")],
      "model tool! model",
    ],
  ])("%s", async (_, messages, outcome) => {
    const lines = [question, ...messages].map((json) => ({ key: "message", json }));
    expect(outcomeOf(await stored(lines))).toBe(outcome);
  });
});

describe("coding agents", () => {
  const claude = (...answers: [content: object[], reason: string][]): Line[] =>
    [
      { type: "user", message: { role: "user", content: bike } },
      ...answers.map(([content, stop_reason]) => ({
        type: "assistant",
        message: {
          id: "msg_1",
          role: "assistant",
          content,
          stop_reason,
          usage: { input_tokens: 9, output_tokens: 2 },
        },
      })),
    ].map((json, at) => ({ key: `line:${json.type}`, json: { ...json, uuid: `line-${at}` } }));
  const [thinking, text] = [
    { type: "thinking", thinking: "Hm." },
    (words: string) => ({ type: "text", text: words }),
  ];
  const codex = (...lines: [type: string, payload: object][]): Line[] =>
    [
      [
        "response_item",
        { type: "message", role: "user", content: [{ type: "input_text", text: bike }] },
      ] as const,
      ...lines,
    ].map(([type, payload]) => ({ key: `codex-line:${type}`, json: { type, payload } }));
  const reasoning = { type: "reasoning", id: "rs_1", summary: [{ type: "summary_text", text: "Hm." }] };
  const gemini = (...records: [type: string, content: string][]): Line[] =>
    [["user", bike] as const, ...records].map(([type, content], at) => ({
      key: `gemini-line:${type}`,
      json: { id: `record-${at}`, type, content },
    }));

  test.each<[string, Line[], string]>([
    [
      "Claude: reasoning, then text",
      claude([[thinking], "end_turn"], [[text(forBike)], "end_turn"]),
      "model",
    ],
    ["Claude: only reasoning", claude([[thinking], "max_tokens"]), "length!"],
    ["Claude: no blocks", claude([[], "end_turn"]), "empty!"],
    ["Claude: its placeholder", claude([[text("(no content)")], "end_turn"]), "empty!"],
    ["Claude: a refusal", claude([[], "refusal"]), "refused!"],
    ["Codex: a running turn", codex(["response_item", reasoning]), "model"],
    [
      "Codex: a silent turn",
      codex(["response_item", reasoning], ["event_msg", { type: "task_complete", last_agent_message: null }]),
      "empty!",
    ],
    [
      "Codex: an interruption",
      codex(["response_item", reasoning], ["event_msg", { type: "turn_aborted" }]),
      "model",
    ],
    [
      "Codex: an aborted tool",
      codex(
        ["response_item", { type: "function_call", call_id: "1", name: "book", arguments: "{}" }],
        [
          "response_item",
          { type: "function_call_output", call_id: "1", output: "aborted by user after 1.5s" },
        ],
      ),
      "model tool",
    ],
    [
      "Codex: an incomplete response",
      codex([
        "event_msg",
        { type: "error", message: "Incomplete response returned, reason: content_filter" },
      ]),
      "filtered!",
    ],
    [
      "Gemini: a cut text",
      gemini(["gemini", "Bikes"], ["info", "⚠️  Response truncated due to token limits."]),
      "length",
    ],
    ["Gemini: a filter", gemini(["info", "⚠️  Response stopped due to safety reasons."]), "filtered!"],
    ["Gemini: a cancellation", gemini(["error", "[API Error: The operation was aborted.]"]), ""],
  ])("%s", async (_, lines, outcome) => {
    expect(outcomeOf(await stored(lines))).toBe(outcome);
  });

  test("an answer in several lines is marked once", async () => {
    const { messages } = await stored(claude([[thinking], "max_tokens"], [[text("Bikes")], "max_tokens"]));
    expect(messages.map(({ finish }) => finish)).toEqual([undefined, undefined, "length"]);
  });
});

describe("streams of the AI SDK", () => {
  const streams = (...all: [start: object, chunks: object[]][]): Line[] =>
    all.flatMap(([start, chunks], at) => [
      { key: "start", json: start },
      {
        key: "chunks",
        json: [{ type: "start-step" }, ...chunks],
        metadata: { producer: `${2 * at + 1}`, batch: "1" },
      },
    ]);
  const end = (finishReason: string): object => ({ type: "finish", finishReason });
  const words = { type: "text-delta", id: "0", delta: forBike };
  const [first, second] = [{ questionId: "1" }, { questionId: "2", previousQuestionId: "1" }];

  test.each<[string, Line[], string]>([
    ["a stream that still reasons", streams([first, [{ ...words, type: "reasoning-delta" }]]), "model"],
    [
      "a filter after the application's data",
      streams([first, [{ type: "data-status", data: 1 }, end("content-filter")]]),
      "filtered!",
    ],
    ["a regeneration", streams([first, [end("stop")]], [first, [words, end("stop")]]), "empty model"],
    ["a new question", streams([first, [end("stop")]], [second, [words, end("stop")]]), "empty! model"],
    [
      "an abort that is sent as an error",
      streams([first, [words, { type: "error", errorText: "This operation was aborted" }]]),
      "model",
    ],
  ])("%s", async (_, lines, outcome) => {
    expect(outcomeOf(await stored(lines))).toBe(outcome);
  });
});

describe("spans", () => {
  const withAttributes = (node: Node, more: object): Node => ({
    ...node,
    attributes: { ...node.attributes, ...more },
  });
  const ended = (node: Node, reason: string | undefined, output = 7): Node =>
    withAttributes(node, {
      "gen_ai.response.finish_reasons": reason && [reason],
      "gen_ai.usage.input_tokens": 9,
      "gen_ai.usage.output_tokens": output,
    });
  const blank = (reason: string | undefined, instructions = rules): Node =>
    withAttributes(ended(model(instructions, [bike]), reason), {
      "gen_ai.output.messages": JSON.stringify([{ role: "assistant", parts: [] }]),
    });
  const answering = model(rules, [bike], forBike);
  const unrecorded = { attributes: { "gen_ai.operation.name": "chat" } };
  const asking = model(rules, [bike]);
  const responding = (response: object): Node =>
    withAttributes(blank(undefined), { "output.value": JSON.stringify(response) });
  const beside = (more: object): Node =>
    responding({
      choices: [{ finish_reason: "stop", message: { role: "assistant", content: null, ...more } }],
    });
  const choice = (finish_reason: string): Node =>
    withAttributes(asking, {
      events: JSON.stringify([
        { "event.name": "gen_ai.choice", index: 0, finish_reason, message: { role: "assistant" } },
      ]),
    });

  test.each<[string, Node[], string]>([
    ["an empty answer", [blank("stop")], "empty!"],
    ["an empty answer without a reason", [blank(undefined)], "empty!"],
    [
      "an empty list",
      [withAttributes(ended(asking, "length"), { "gen_ai.output.messages": "[]" })],
      "length!",
    ],
    ["a response without contents", [beside({ audio: null, images: [] })], "empty!"],
    ["speech", [beside({ audio: { id: "audio_1", transcript: forBike } })], "model"],
    ["a picture", [beside({ images: [{ type: "image_url", image_url: { url: "a.png" } }] })], "model"],
    ["a structured result", [beside({ parsed: { euros: 3 } })], "model"],
    ["many tokens of parts that are not recorded", [ended(blank("stop"), "stop", 1290)], "model"],
    ["many tokens at the limit", [ended(blank("length"), "length", 1290)], "length!"],
    [
      "a stream that is left before its first token",
      [responding({ type: "message", role: "assistant", content: [], stop_reason: null })],
      "model",
    ],
    ["the reason of an event", [choice("content_filter")], "filtered!"],
    ["an answer that is not recorded", [ended(asking, "stop")], "model"],
    ["a cut answer that is not recorded", [ended(asking, "length")], "length"],
    ["a hidden answer", [withAttributes(blank("stop"), { "output.value": "__REDACTED__" })], "model"],
    ["no recording", [ended(unrecorded, "stop", 0)], "model"],
    ["no recording, and a filter before any token", [ended(unrecorded, "content_filter", 0)], "filtered!"],
    [
      "a blocked prompt",
      [withAttributes(asking, { "output.value": '{"promptFeedback":{"blockReason":"SAFETY"}}' })],
      "filtered!",
    ],
    [
      "Azure's error for a prompt",
      [failed(asking, "Error code: 400 - {'code': 'content_filter'}")],
      "filtered!",
    ],
    ["a retry", [request(blank("content_filter"), answering)], "filtered model"],
    ["a retry in a trace of its own", [blank("stop"), answering], "empty model"],
    [
      "a retry that later histories have",
      [request(blank("stop"), answering), model(rules, [bike, forBike, dog], "Free.")],
      "empty model model",
    ],
    [
      "a side call before the answer",
      [run(bike, forBike, blank("length", "Rewrite it."), answering)],
      "length model",
    ],
    [
      "a side call after the answer",
      [request(answering, withAttributes(blank("safety"), model("Judge it.", [forBike]).attributes ?? {}))],
      "model filtered",
    ],
    [
      "a side call beside a filtered answer",
      [run(bike, undefined, ofKind("GUARDRAIL", {}, model("Judge it.", [bike], "fine")), blank("safety"))],
      "model filtered!",
    ],
    [
      "a subagent",
      [request(ofKind("TOOL", { "tool.name": "expert" }, blank("length", "You know.")), answering)],
      "tool length model",
    ],
    ["a crash after the call", [failed(request(blank("length")), "TypeError: no text")], "length run!"],
    [
      "a cancelled turn",
      [failed(request(failed(asking, "asyncio.exceptions.CancelledError")), "CancelledError")],
      "model",
    ],
    [
      "a failure that cancels the call beside it",
      [
        failed(
          request(failed(asking, "Overloaded"), failed(model("Judge it.", [bike]), "CancelledError")),
          "Overloaded",
        ),
      ],
      "model! model",
    ],
    [
      "a request that has timed out, with only the type of its error",
      [withAttributes(failed(request(failed(asking, "CancelledError")), ""), { "error.type": "504" })],
      "model run!",
    ],
    ["a closed stream", [failed(run(bike, undefined, answering), "GeneratorExit")], "model"],
    [
      "a timeout around a cancelled call",
      [failed(request(failed(asking, "CancelledError")), "TimeoutError")],
      "model run!",
    ],
  ])("%s", async (_, roots, outcome) => {
    expect(outcomeOf(await read(...roots))).toBe(outcome);
  });
});

test("only the words of a library make an error a stop or an ending", async () => {
  const words = fc.array(
    fc.constantFrom("order", "was", "cancelled", "aborted", "filter", "limit", "Error:", "\n"),
  );
  await fc.assert(
    fc.property(words, (all) => {
      const text = `The payment ${all.join(" ")}`;
      expect([isCancellation(text), finishOfFailure(text)]).toEqual([false, undefined]);
    }),
  );
});

test("Claude Code's telemetry joins a refusal with its call", async () => {
  const record = (id: number, name: string, attributes: object): WrittenSpan => ({
    id,
    name: `claude_code.${name}`,
    attributes: { "session.id": "chat", model: "claude-sonnet-4-6", request_id: "req_1", ...attributes },
  });
  const spans = [
    record(1, "api_refusal", {}),
    record(2, "llm_request", { input_tokens: 9, output_tokens: 0 }),
  ];
  const conversation = await conversationIn(await storedSpans(spans), "otel/shop/chat");
  expect([outcomeOf(conversation), stepsOf(conversation)[0]?.tokens?.input]).toEqual(["refused!", 9]);
});
