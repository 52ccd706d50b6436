/**
 * Traced chats of one turn and one call, so that a number of turns, calls or failures is also one of conversations. Each call costs a
 * dollar, and has 1,000 tokens.
 *
 * @module
 */

import * as fc from "fast-check";
import type { JsonObject } from "../../src/core/json-values.ts";
import { send, spanIdOf } from "./recorded-traces.ts";

const errors = ["timeout", "refused", "no stock", "bad address", "locked", "expired", "too large", "unknown"];

const anyChat = fc.record({
  minute: fc.nat(5 * 24 * 60 - 1),
  service: fc.constantFrom("shop", "shop", "desk"),
  user: fc.constantFrom("C-1", "C-2", "C-3"),
  environment: fc.constantFrom("production", "production", "staging"),
  model: fc.constantFrom("gpt-4o", "gpt-4o-2024-08-06", "openai/gpt-4o", "house-7b", ""),
  finish: fc.constantFrom("stop", "stop", "length", "content_filter"),
  failing: fc.constantFrom("nothing", "nothing", "model", "model", "tool", "retrieval", "run"),
  error: fc.constantFrom(...errors),
  answerMs: fc.integer({ min: 100, max: 900 }),
});

export type GeneratedChat = (typeof anyChat extends fc.Arbitrary<infer Chat> ? Chat : never) & {
  readonly name: string;
};

/** They lie in the five days from 2026-03-01 on, in UTC. Release 2 begins with the third, and has more kinds of errors. */
export async function sendGeneratedChats(
  url: string,
  seed: number,
  amount: number,
): Promise<GeneratedChat[]> {
  const sample = await fc.sample(fc.noBias(anyChat), { seed, numRuns: amount });
  const chats = sample.map((chat, at) => ({ ...chat, name: `chat-${at}` }));
  for (const [at, chat] of chats.entries()) await send(url, spansOf(chat, at));
  return chats;
}

function spansOf(chat: GeneratedChat, index: number): JsonObject[] {
  const { name, minute, service, user, environment, model, finish, failing, answerMs } = chat;
  const isLater = minute >= 2 * 24 * 60;
  const status = { code: 2, message: isLater && failing === "tool" ? chat.error : "timeout" };
  const at = (ms: number): string => `${Date.parse("2026-03-01T00:00Z") + minute * 60_000 + ms}000000`;
  const said = (role: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content: `${role} of ${name}` }] }]);
  const span = (number: number, kind: string, attributes: JsonObject): JsonObject => ({
    traceId: spanIdOf(index + 1).padEnd(32, "e"),
    spanId: spanIdOf(4 * index + number),
    parentSpanId: kind === "run" ? "" : spanIdOf(4 * index + 1),
    name: kind,
    startTimeUnixNano: at(number * 1000),
    endTimeUnixNano: at(number * 1000 + (kind === "run" ? 5000 : answerMs)),
    status: kind === failing ? status : {},
    resource: {
      attributes: {
        "service.name": service,
        "service.version": isLater ? "2" : "1",
        "deployment.environment.name": environment,
      },
    },
    attributes: { ...attributes, "gen_ai.conversation.id": name, "user.id": user },
  });
  return [
    span(2, "model", {
      "gen_ai.operation.name": "chat",
      ...(model !== "" && { "gen_ai.request.model": model }),
      "gen_ai.input.messages": said("user"),
      ...(failing !== "model" && {
        "gen_ai.output.messages": said("assistant"),
        "gen_ai.response.finish_reasons": [finish],
      }),
      "gen_ai.usage.input_tokens": 900,
      "gen_ai.usage.output_tokens": 100,
      "gen_ai.usage.cost": 1,
    }),
    failing === "retrieval"
      ? span(3, "retrieval", { "openinference.span.kind": "RETRIEVER", "input.value": name })
      : span(3, "tool", { "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": `tool_${index % 2}` }),
    span(1, "run", { "gen_ai.operation.name": "invoke_agent" }),
  ];
}
