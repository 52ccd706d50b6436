/**
 * A model's reply in the APIs of OpenAI, Anthropic, Gemini, Bedrock (Converse), Ollama and Mistral.
 *
 * @module
 */

import type { TrueModelCall } from "../../test/recordings/truth.ts";
import {
  eventStream,
  type Item,
  messageEvents,
  responseEvents,
  type WholeMessage,
  type WholeResponse,
} from "./model-streams.ts";

export interface Reply {
  readonly id: string;
  readonly model: string;
  /** Those of the request, which `responses` repeats. */
  readonly instructions?: string | undefined;
  readonly text: string | undefined;
  readonly calls: readonly { readonly id: string; readonly name: string; readonly args: object }[];
  readonly usage: TrueModelCall;
  /** The API's own word, if the answer has not ended normally. */
  readonly reason?: string | undefined;
  /** OpenAI has the text of a refusal in a place of its own. */
  readonly isRefusal?: boolean;
}

export type ModelApi =
  "completions" | "responses" | "embeddings" | "anthropic" | "gemini" | "bedrock" | "ollama" | "mistral";

const createdAt = 1_798_000_000;

export function apiOf(request: Request): ModelApi {
  const { pathname } = new URL(request.url);
  if (pathname.startsWith("/mistral/")) return "mistral";
  if (pathname.endsWith("/embeddings")) return "embeddings";
  if (pathname.endsWith("/responses")) return "responses";
  if (pathname.endsWith("/messages")) return "anthropic";
  if (pathname.endsWith("/converse")) return "bedrock";
  if (pathname.endsWith("/api/chat")) return "ollama";
  return pathname.includes(":generateContent") ? "gemini" : "completions";
}

export function responseIdOf(api: ModelApi): string {
  const prefixes: Partial<Record<ModelApi, string>> = {
    completions: "chatcmpl-",
    responses: "resp_",
    anthropic: "msg_",
  };
  return (prefixes[api] ?? "") + crypto.getRandomValues(new Uint8Array(12)).toHex();
}

/** Only the replies of OpenAI, Anthropic and Mistral can be streamed. */
export function replyResponse(
  api: Exclude<ModelApi, "embeddings">,
  reply: Reply,
  isStream = false,
): Response {
  if (api === "mistral") return replyResponse("completions", reply, isStream);
  if (!isStream)
    return Response.json({ completions, responses, anthropic, gemini, bedrock, ollama }[api](reply));
  if (api === "gemini" || api === "bedrock" || api === "ollama")
    throw new Error(`the stand-in for ${api} has no streams`);
  const events =
    api === "completions"
      ? [...completionChunks(reply).map((chunk) => JSON.stringify(chunk)), "[DONE]"].map(
          (data) => `data: ${data}`,
        )
      : (api === "responses" ? responseEvents(responses(reply)) : messageEvents(anthropic(reply))).map(
          (event) => `event: ${event.type}\ndata: ${JSON.stringify(event)}`,
        );
  return eventStream(events);
}

export function badRequestResponse(api: ModelApi, message: string): Response {
  const status = 400;
  if (api === "ollama") return Response.json({ error: message }, { status });
  if (api === "mistral")
    return Response.json({ object: "error", type: "invalid_request_error", message }, { status });
  if (api === "bedrock")
    return Response.json({ message }, { status, headers: { "x-amzn-errortype": "ValidationException" } });
  return Response.json({ error: { type: "invalid_request_error", message } }, { status });
}

export function embeddingResponse(model: string, tokens: number): Response {
  return Response.json({
    object: "list",
    model,
    data: [{ object: "embedding", index: 0, embedding: [0.6, 0.8] }],
    usage: { prompt_tokens: tokens, total_tokens: tokens },
  });
}

function completions(reply: Reply): object {
  return {
    id: reply.id,
    object: "chat.completion",
    created: createdAt,
    model: reply.model,
    choices: [{ index: 0, message: completionMessage(reply), finish_reason: finishReason(reply) }],
    usage: completionUsage(reply.usage),
  };
}

function completionChunks(reply: Reply): object[] {
  const { tool_calls: calls = [], ...start } = completionMessage(reply);
  const deltas = [start, ...calls.map((call, index) => ({ tool_calls: [{ index, ...call }] }))];
  const head = { id: reply.id, object: "chat.completion.chunk", created: createdAt, model: reply.model };
  return [
    ...deltas.map((delta) => ({ ...head, choices: [{ index: 0, delta, finish_reason: null }] })),
    { ...head, choices: [{ index: 0, delta: {}, finish_reason: finishReason(reply) }] },
    { ...head, choices: [], usage: completionUsage(reply.usage) },
  ];
}

function completionMessage({ text, calls, isRefusal }: Reply): {
  role: string;
  content: string | null;
  refusal?: string | undefined;
  tool_calls?: object[];
} {
  if (isRefusal === true) return { role: "assistant", content: null, refusal: text };
  const toolCalls = calls.map(({ id, name, args }) => ({
    id,
    type: "function",
    function: { name, arguments: JSON.stringify(args) },
  }));
  return { role: "assistant", content: text ?? null, ...(calls.length > 0 && { tool_calls: toolCalls }) };
}

function finishReason({ calls, reason }: Reply): string {
  return reason ?? (calls.length > 0 ? "tool_calls" : "stop");
}

function completionUsage({ input, output, cached = 0, reasoning }: TrueModelCall): object {
  return {
    prompt_tokens: input,
    completion_tokens: output,
    total_tokens: input + output,
    prompt_tokens_details: { cached_tokens: cached },
    ...(reasoning !== undefined && { completion_tokens_details: { reasoning_tokens: reasoning } }),
  };
}

function responses({ id, model, instructions, text, calls, usage, reason, isRefusal }: Reply): WholeResponse {
  const { input, output, cached = 0, cacheWritten = 0, reasoning = 0 } = usage;
  const items: Item[] = calls.map((call) => ({
    type: "function_call",
    call_id: call.id,
    name: call.name,
    arguments: JSON.stringify(call.args),
  }));
  if (text !== undefined)
    items.unshift({
      type: "message",
      role: "assistant",
      content: [
        isRefusal === true
          ? { type: "refusal", refusal: text }
          : { type: "output_text", text, annotations: [] },
      ],
    });
  return {
    id,
    object: "response",
    created_at: createdAt,
    model,
    instructions,
    status: reason === undefined ? "completed" : "incomplete",
    ...(reason !== undefined && { incomplete_details: { reason } }),
    tools: [],
    tool_choice: "auto",
    parallel_tool_calls: true,
    output: items.map((item, index) => ({ id: `${id}-${index}`, status: "completed", ...item })),
    usage: {
      input_tokens: input,
      output_tokens: output,
      total_tokens: input + output,
      input_tokens_details: { cached_tokens: cached, cache_write_tokens: cacheWritten },
      output_tokens_details: { reasoning_tokens: reasoning },
    },
  };
}

/** Anthropic's input excludes the tokens of the cache. */
function anthropic({ id, model, text, calls, usage, reason }: Reply): WholeMessage {
  const { input, output, cached = 0, cacheWritten = 0 } = usage;
  return {
    id,
    type: "message",
    role: "assistant",
    model,
    content: [
      ...(text === undefined ? [] : [{ type: "text", text }]),
      ...calls.map((call) => ({ type: "tool_use", id: call.id, name: call.name, input: call.args })),
    ],
    stop_reason: reason ?? (calls.length > 0 ? "tool_use" : "end_turn"),
    stop_sequence: null,
    usage: {
      input_tokens: input - cached - cacheWritten,
      output_tokens: output,
      cache_read_input_tokens: cached,
      cache_creation_input_tokens: cacheWritten,
    },
  };
}

/** Gemini's output excludes the tokens of reasoning. */
function gemini({ id, model, text, calls, usage, reason }: Reply): object {
  const parts = [
    ...(text === undefined ? [] : [{ text }]),
    ...calls.map(({ name, args }) => ({ functionCall: { name, args } })),
  ];
  return {
    responseId: id,
    modelVersion: model,
    candidates: [{ content: { role: "model", parts }, finishReason: reason ?? "STOP" }],
    usageMetadata: {
      promptTokenCount: usage.input,
      candidatesTokenCount: usage.output - (usage.reasoning ?? 0),
      thoughtsTokenCount: usage.reasoning,
      cachedContentTokenCount: usage.cached,
      totalTokenCount: usage.input + usage.output,
    },
  };
}

/** Bedrock's input excludes the tokens of the cache, and its total includes them. */
function bedrock({ text, calls, usage, reason }: Reply): object {
  const { input, output, cached = 0, cacheWritten = 0 } = usage;
  const content = [
    ...(text === undefined ? [] : [{ text }]),
    ...calls.map(({ id, name, args }) => ({ toolUse: { toolUseId: id, name, input: args } })),
  ];
  return {
    output: { message: { role: "assistant", content } },
    stopReason: reason ?? (calls.length > 0 ? "tool_use" : "end_turn"),
    usage: {
      inputTokens: input - cached - cacheWritten,
      outputTokens: output,
      totalTokens: input + output,
      cacheReadInputTokens: cached,
      cacheWriteInputTokens: cacheWritten,
    },
    metrics: { latencyMs: 5 },
  };
}

/** Ollama's replies and tool calls have no ids. */
function ollama({ model, text = "", calls, usage, reason }: Reply): object {
  const toolCalls = calls.map(({ name, args }) => ({ function: { name, arguments: args } }));
  return {
    model,
    created_at: new Date(createdAt * 1000).toISOString(),
    message: { role: "assistant", content: text, ...(calls.length > 0 && { tool_calls: toolCalls }) },
    done: true,
    done_reason: reason ?? "stop",
    total_duration: 5_000_000,
    prompt_eval_count: usage.input,
    eval_count: usage.output,
  };
}
