/**
 * A model on loopback that speaks the APIs of OpenAI, Gemini and Anthropic. It gives scripted answers, and logs them.
 *
 * @module
 */

import { eventsOf as blockEvents } from "../../scripts/recorders/messages-api.ts";

export interface Call {
  readonly name: string;
  readonly namespace?: string;
  readonly args: object;
  /** How the run is set up to end the call, unless it succeeds. */
  readonly status?: "error" | "rejected";
}

export interface Answer {
  readonly text?: string;
  readonly thought?: string;
  readonly calls?: readonly Call[];
  /** The request fails with this text. */
  readonly error?: string;
  /** Of the failed request. The default is 400, which no program retries. */
  readonly status?: number;
}

/** Returns the next answer to a request, which is given as JSON. */
export type Script = (request: string) => Answer;

export interface StandInModel extends Disposable {
  readonly url: string;
  readonly requests: string[];
  readonly answers: Answer[];
  /** The requests that were not streamed: those of Gemini CLI for a summary. */
  readonly summaryRequests: string[];
}

/** Of every answer. `input` includes the cache, which only Anthropic writes, and `output` includes `thoughts`. */
export const usage = { input: 100, cached: 40, cacheWritten: 20, output: 10, thoughts: 3 };

/** By the end of the path. */
const apis = new Map([
  ["responses", responsesEvents],
  ["streamGenerateContent", geminiEvents],
  ["messages", messagesEvents],
]);

export function startModel(script: Script): StandInModel {
  const requests: string[] = [];
  const answers: Answer[] = [];
  const summaryRequests: string[] = [];
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request) {
      const { pathname } = new URL(request.url);
      const body = await request.text();
      if (pathname.endsWith(":generateContent")) {
        summaryRequests.push(body);
        return Response.json(
          geminiEvents({ text: "<state_snapshot>The story so far.</state_snapshot>" }, 0)[0],
        );
      }
      const eventsOf = apis.get(pathname.replace(/.*[/:]/, ""));
      if (eventsOf === undefined) return new Response(null, { status: 404 });
      const answer = script(body);
      requests.push(body);
      answers.push(answer);
      if (answer.error !== undefined) {
        const { status = 400 } = answer;
        const error = { type: "invalid_request_error", code: status, message: answer.error };
        return Response.json({ type: "error", error }, { status });
      }
      const text = eventsOf(answer, requests.length)
        .map(
          (event) =>
            `${"type" in event ? `event: ${String(event.type)}\n` : ""}data: ${JSON.stringify(event)}\n\n`,
        )
        .join("");
      const requestId = `req_${crypto.randomUUID().replaceAll("-", "")}`;
      return new Response(text, {
        headers: { "content-type": "text/event-stream", "request-id": requestId },
      });
    },
  });
  return {
    url: server.url.origin,
    requests,
    answers,
    summaryRequests,
    [Symbol.dispose]: () => void server.stop(true),
  };
}

function responsesEvents({ text, thought, calls = [] }: Answer, number: number): object[] {
  const items = [
    thought && { type: "reasoning", id: `rs_${number}`, summary: [{ type: "summary_text", text: thought }] },
    text && {
      type: "message",
      id: `msg_${number}`,
      role: "assistant",
      phase: calls.length > 0 ? "commentary" : "final_answer",
      content: [{ type: "output_text", text }],
    },
    ...calls.map((call, at) => ({
      type: "function_call",
      id: `fc_${number}_${at}`,
      call_id: `call_${number}_${at}`,
      name: call.name,
      namespace: call.namespace,
      arguments: JSON.stringify(call.args),
    })),
  ].filter(Boolean);
  const id = `resp_${number}`;
  const counts = {
    input_tokens: usage.input,
    input_tokens_details: { cached_tokens: usage.cached },
    output_tokens: usage.output,
    output_tokens_details: { reasoning_tokens: usage.thoughts },
    total_tokens: usage.input + usage.output,
  };
  return [
    { type: "response.created", response: { id } },
    ...items.map((item) => ({ type: "response.output_item.done", item })),
    { type: "response.completed", response: { id, usage: counts } },
  ];
}

function messagesEvents({ text, thought, calls = [] }: Answer, number: number): object[] {
  const blocks = [
    ...(thought === undefined ? [] : [{ type: "thinking", thinking: thought }]),
    ...(text === undefined ? [] : [{ type: "text", text }]),
    ...calls.map(({ name, args }, at) => ({
      type: "tool_use",
      id: `toolu_${number}_${at}`,
      name,
      input: args,
    })),
  ];
  const counts = {
    input_tokens: usage.input - usage.cached - usage.cacheWritten,
    cache_read_input_tokens: usage.cached,
    cache_creation_input_tokens: usage.cacheWritten,
    output_tokens: usage.output,
    output_tokens_details: { thinking_tokens: usage.thoughts },
  };
  const message = { id: `msg_${number}`, type: "message", role: "assistant", model: "stand-in", content: [] };
  return [
    { type: "message_start", message: { ...message, usage: counts } },
    ...blocks.flatMap(blockEvents),
    {
      type: "message_delta",
      delta: { stop_reason: calls.length > 0 ? "tool_use" : "end_turn" },
      usage: counts,
    },
    { type: "message_stop" },
  ];
}

function geminiEvents({ text, thought, calls = [] }: Answer, number: number): object[] {
  const parts = [
    thought && { text: thought, thought: true },
    text && { text },
    ...calls.map(({ name, args }) => ({ functionCall: { name, args } })),
  ].filter(Boolean);
  const usageMetadata = {
    promptTokenCount: usage.input,
    cachedContentTokenCount: usage.cached,
    candidatesTokenCount: usage.output - usage.thoughts,
    thoughtsTokenCount: usage.thoughts,
    totalTokenCount: usage.input + usage.output,
  };
  const candidates = [{ content: { role: "model", parts }, finishReason: "STOP" }];
  return [{ candidates, usageMetadata, responseId: `response-${number}` }];
}
