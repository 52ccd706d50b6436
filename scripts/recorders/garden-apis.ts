/**
 * Stand-ins for OpenAI's Chat Completions and for Gemini. They call tools for the prompts of `toolUses`, and fail for one
 * prompt. A model with a dot in its name is a subagent or a side call, and only answers.
 *
 * @module
 */

import type { LoggedCall } from "../../test/conversations/recorded-chats.ts";
import type { TrueModelCall } from "../../test/recordings/truth.ts";
import { callLog, logCall } from "./call-log.ts";

interface ToolUse {
  readonly name: string;
  readonly args: Readonly<Record<string, string>>;
}

interface Answer extends LoggedCall {
  readonly uses: readonly ToolUse[];
}

const toolUses: Readonly<Record<string, readonly ToolUse[]>> = {
  "Water the plants": ["fern", "cactus"].map((plant) => ({ name: "water", args: { plant } })),
  "Ask the botanist": [{ name: "botanist", args: { request: "Look up ferns" } }],
  "Cut the fern": [{ name: "cut", args: { plant: "fern" } }],
  "Cut the rose": [{ name: "cut", args: { plant: "rose" } }],
  "Call the florist": [{ name: "transfer_to_florist", args: {} }],
  "Fetch the florist": [{ name: "transfer_to_agent", args: { agent_name: "florist" } }],
};
const failingPrompt = "Move the oak";
const reasoning = 1;
const cacheWritten = 5;

/** The calls of each model, with those that failed. */
export const trueCalls = new Map<string, TrueModelCall[]>();

export async function answerCompletion(request: Request): Promise<Response> {
  const { model, messages } = (await request.json()) as { model: string; messages: unknown[] };
  if (isAsked(model, messages, failingPrompt)) return failure(model);
  const { id, text, calls, uses, input, cached, output } = answerTo(model, messages);
  trueCalls.getOrInsert(model, []).push({ input, cached, output, reasoning, cacheWritten });
  const tool_calls = calls.map((call, at) => ({
    id: call.id,
    type: "function",
    function: { name: call.name, arguments: JSON.stringify(uses[at]?.args) },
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
      prompt_tokens_details: { cached_tokens: cached, cache_write_tokens: cacheWritten },
      completion_tokens_details: { reasoning_tokens: reasoning },
      completion_tokens: output,
      total_tokens: input + output,
    },
  });
}

export async function answerContent(request: Request): Promise<Response> {
  const model = /models\/([^:]+)/.exec(request.url)?.[1] ?? "";
  const { contents } = (await request.json()) as { contents: unknown[] };
  if (isAsked(model, contents, failingPrompt)) return failure(model);
  const { id, text, calls, uses, input, cached, output } = answerTo(model, contents);
  trueCalls.getOrInsert(model, []).push({ input, cached, output, reasoning });
  const parts = calls.map((call, at) => ({
    functionCall: { id: call.id, name: call.name, args: uses[at]?.args },
  }));
  return Response.json({
    responseId: id,
    modelVersion: model,
    candidates: [{ content: { role: "model", parts: text ? [{ text }] : parts }, finishReason: "STOP" }],
    usageMetadata: {
      promptTokenCount: input,
      cachedContentTokenCount: cached,
      thoughtsTokenCount: reasoning,
      candidatesTokenCount: output - reasoning,
    },
  });
}

function isAsked(model: string, messages: readonly unknown[], prompt: string): boolean {
  return !model.includes(".") && JSON.stringify(messages.at(-1)).includes(`"${prompt}"`);
}

function failure(model: string): Response {
  trueCalls.getOrInsert(model, []).push({ input: 0, output: 0, failed: true });
  return Response.json({ error: { code: 400, message: "The oak is too heavy" } }, { status: 400 });
}

function answerTo(model: string, messages: readonly unknown[]): Answer {
  const number = callLog.length + 1;
  const uses = Object.entries(toolUses).find(([prompt]) => isAsked(model, messages, prompt))?.[1] ?? [];
  const calls = uses.map(({ name, args: { plant } }) => ({
    id: `${plant ?? name}_${number}`,
    name,
    fails: plant === "cactus",
  }));
  const text = calls.length > 0 ? "" : `Answer ${number}`;
  return { ...logCall({ id: `chatcmpl-${number}`, model, text, calls }), uses };
}
