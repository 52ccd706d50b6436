/**
 * A stand-in for Anthropic's Messages API. The last prompt decides which tools it calls; after their results it answers.
 *
 * @module
 */

import { logCall } from "./call-log.ts";

type Block = Readonly<Record<string, unknown>>;

interface MessagesRequest {
  readonly model: string;
  readonly messages: readonly { readonly role: string; readonly content: unknown }[];
}

let responses = 0;

export async function answerMessages(request: Request): Promise<Response> {
  const { model, messages } = (await request.json()) as MessagesRequest;
  responses += 1;
  const blocks = blocksFor(
    JSON.stringify(messages.slice(messages.findLastIndex(({ role }) => role === "assistant") + 1)),
  );
  const calls = blocks
    .filter(({ type }) => type === "tool_use")
    .map(({ id, name }) => ({ id: String(id), name: String(name), fails: String(id).startsWith("missing") }));
  const texts = blocks.flatMap(({ text }) => (typeof text === "string" ? [text] : []));
  const { input, cached, output } = logCall({ id: `msg_${responses}`, model, text: texts.join(""), calls });
  const usage = { input_tokens: input - cached, cache_read_input_tokens: cached, output_tokens: output };
  const stop_reason = blocks.some(({ type }) => type === "tool_use") ? "tool_use" : "end_turn";
  const events = [
    {
      type: "message_start",
      message: { id: `msg_${responses}`, type: "message", role: "assistant", model, content: [], usage },
    },
    ...blocks.flatMap(eventsOf),
    { type: "message_delta", delta: { stop_reason }, usage },
    { type: "message_stop" },
  ];
  const body = events
    .map((event) => `event: ${String(event.type)}\ndata: ${JSON.stringify(event)}\n\n`)
    .join("");
  return new Response(body, { headers: { "content-type": "text/event-stream" } });
}

function blocksFor(latest: string): Block[] {
  const call = (id: string, name: string, input: object): Block => ({
    type: "tool_use",
    id: `${id}_${responses}`,
    name,
    input,
  });
  if (latest.includes("tool_result")) return [{ type: "text", text: `Answer ${responses}` }];
  // The Python SDK reports only one of a subagent's parallel calls.
  if (latest.includes("Look up ferns")) return [call("missing", "Read", { file_path: "ferns.txt" })];
  if (latest.includes("Read the notes"))
    return [
      { type: "thinking", thinking: "Two files may have them." },
      call("notes", "Read", { file_path: "notes.txt" }),
      call("missing", "Read", { file_path: "missing.txt" }),
    ];
  if (latest.includes("Ask the botanist"))
    return [
      call("ask", "Agent", {
        description: "Ask",
        subagent_type: "botanist",
        prompt: "Look up ferns",
        run_in_background: false,
      }),
    ];
  return [{ type: "text", text: `Answer ${responses}` }];
}

export function eventsOf(block: Block, index: number): Block[] {
  const { type, text, thinking, input } = block;
  const [empty, ...deltas] =
    type === "text"
      ? [{ text: "" }, { type: "text_delta", text }]
      : type === "thinking"
        ? [
            { thinking: "" },
            { type: "thinking_delta", thinking },
            { type: "signature_delta", signature: "signed" },
          ]
        : [{ input: {} }, { type: "input_json_delta", partial_json: JSON.stringify(input) }];
  return [
    { type: "content_block_start", index, content_block: { ...block, ...empty } },
    ...deltas.map((delta) => ({ type: "content_block_delta", index, delta })),
    { type: "content_block_stop", index },
  ];
}
