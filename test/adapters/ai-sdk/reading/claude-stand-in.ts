/** The real `@ai-sdk/anthropic`, over a `fetch` that answers as Anthropic's API does. */

import { createAnthropic } from "@ai-sdk/anthropic";
import type { LanguageModel } from "ai";

export type Block = Readonly<Record<string, unknown>>;

export interface ClaudeReply {
  readonly content: readonly Block[];
  readonly stopReason?: string;
}

export interface ClaudeStandIn {
  /** Returns a model whose next calls get these replies. */
  modelOf(...replies: ClaudeReply[]): LanguageModel;
  /** Of all calls so far. */
  readonly inputTokens: number;
}

export const textBlock = (text: string): Block => ({ type: "text", text });

export function claudeStandIn(): ClaudeStandIn {
  let [calls, inputTokens] = [0, 0];
  function respond({ content, stopReason = "end_turn" }: ClaudeReply, isStreamed: boolean): Response {
    calls += 1;
    const usage = { input_tokens: 100 + 17 * calls, output_tokens: 3 + calls };
    inputTokens += usage.input_tokens;
    const id = `msg_${crypto.randomUUID().replaceAll("-", "")}`;
    const message = { id, type: "message", role: "assistant", model: "claude-sonnet-4-5", usage };
    if (!isStreamed) return Response.json({ ...message, content, stop_reason: stopReason });
    const events = [
      { type: "message_start", message: { ...message, content: [], stop_reason: null } },
      ...content.flatMap(eventsOf),
      { type: "message_delta", delta: { stop_reason: stopReason }, usage },
      { type: "message_stop" },
    ];
    const body = events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join("");
    return new Response(body, { headers: { "content-type": "text/event-stream" } });
  }
  return {
    get inputTokens() {
      return inputTokens;
    },
    modelOf(...replies) {
      const answer = (_: unknown, init?: RequestInit): Promise<Response> => {
        const { stream } = JSON.parse(init?.body as string) as { stream?: boolean };
        return Promise.resolve(respond(replies.shift() ?? { content: [] }, stream === true));
      };
      return createAnthropic({ apiKey: "none", fetch: answer as typeof fetch })("claude-sonnet-4-5");
    },
  };
}

function eventsOf(block: Block, index: number): Block[] {
  const { type, text, thinking, signature, input, content, citations = [] } = block;
  const streamed: Record<string, [start: Block, ...deltas: Block[]]> = {
    text: [
      { type, text: "" },
      ...(citations as Block[]).map((citation) => ({ type: "citations_delta", citation })),
      { type: "text_delta", text },
    ],
    thinking: [
      { type, thinking: "" },
      { type: "thinking_delta", thinking },
      { type: "signature_delta", signature },
    ],
    compaction: [
      { type, content: null },
      { type: "compaction_delta", content },
    ],
  };
  const [start, ...deltas] =
    input === undefined
      ? (streamed[String(type)] ?? [block])
      : [
          { ...block, input: {} },
          { type: "input_json_delta", partial_json: JSON.stringify(input) },
        ];
  return [
    { type: "content_block_start", index, content_block: start },
    ...deltas.map((delta) => ({ type: "content_block_delta", index, delta })),
    { type: "content_block_stop", index },
  ];
}
