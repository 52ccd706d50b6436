/**
 * Stand-ins for OpenAI's Chat Completions and for Gemini. Asked to water the plants, they call a tool twice, once in vain.
 *
 * @module
 */

import type { LoggedCall } from "../../test/conversations/recorded-chats.ts";
import { callLog, logCall } from "./call-log.ts";

const plants = ["fern", "cactus"];

export async function answerCompletion(request: Request): Promise<Response> {
  const { model, messages } = (await request.json()) as { model: string; messages: unknown[] };
  const { id, text, calls, input, cached, output } = answerTo(model, messages);
  const tool_calls = calls.map((call, at) => ({
    id: call.id,
    type: "function",
    function: { name: call.name, arguments: JSON.stringify({ plant: plants[at] }) },
  }));
  const message = { role: "assistant", content: text || null, ...(calls.length > 0 && { tool_calls }) };
  return Response.json({
    id,
    model,
    object: "chat.completion",
    created: Math.floor(Date.now() / 1000),
    choices: [{ index: 0, message, finish_reason: calls.length > 0 ? "tool_calls" : "stop" }],
    usage: {
      prompt_tokens: input,
      prompt_tokens_details: { cached_tokens: cached },
      completion_tokens: output,
      total_tokens: input + output,
    },
  });
}

export async function answerContent(request: Request): Promise<Response> {
  const model = /models\/([^:]+)/.exec(request.url)?.[1] ?? "";
  const { contents } = (await request.json()) as { contents: unknown[] };
  const { id, text, calls, input, cached, output } = answerTo(model, contents);
  const parts = calls.map((call, at) => ({
    functionCall: { id: call.id, name: call.name, args: { plant: plants[at] } },
  }));
  return Response.json({
    responseId: id,
    modelVersion: model,
    candidates: [{ content: { role: "model", parts: text ? [{ text }] : parts }, finishReason: "STOP" }],
    usageMetadata: {
      promptTokenCount: input,
      cachedContentTokenCount: cached,
      thoughtsTokenCount: 1,
      candidatesTokenCount: output - 1,
    },
  });
}

function answerTo(model: string, messages: readonly unknown[]): LoggedCall {
  const number = callLog.length + 1;
  const isAsked = JSON.stringify(messages.at(-1)).includes("Water the plants");
  const calls = plants.map((plant) => ({
    id: `${plant}_${number}`,
    name: "water",
    fails: plant === "cactus",
  }));
  return logCall({
    id: `chatcmpl-${number}`,
    model,
    text: isAsked ? "" : `Answer ${number}`,
    calls: isAsked ? calls : [],
  });
}
