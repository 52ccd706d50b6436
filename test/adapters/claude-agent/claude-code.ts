/** Runs the real Claude Code in a home of its own, against a stand-in for the Messages API on loopback. */

import { frameworksFolder } from "../../../scripts/steps/install.ts";

export const claudeCode = `${frameworksFolder}/node_modules/@anthropic-ai/claude-agent-sdk-linux-${process.arch}/claude`;

export interface ModelRequest {
  readonly messages: readonly { readonly role: string; readonly content: unknown }[];
}

/** A text, or the call of a tool. */
export type Answer = string | { readonly name: string; readonly input: object };

export function standInModel(answer: (request: ModelRequest) => Answer): Bun.Server<undefined> {
  return Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request) {
      if (new URL(request.url).pathname !== "/v1/messages") return new Response(null, { status: 404 });
      const body = eventsOf(answer((await request.json()) as ModelRequest))
        .map((event) => `event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`)
        .join("");
      return new Response(body, { headers: { "content-type": "text/event-stream" } });
    },
  });
}

function eventsOf(answer: Answer): ({ type: string } & Record<string, unknown>)[] {
  const usage = { input_tokens: 1, output_tokens: 1 };
  const id = crypto.randomUUID();
  const [block, delta, reason] =
    typeof answer === "string"
      ? [{ type: "text", text: "" }, { type: "text_delta", text: answer }, "end_turn"]
      : [
          { type: "tool_use", id: `toolu_${id}`, name: answer.name, input: {} },
          { type: "input_json_delta", partial_json: JSON.stringify(answer.input) },
          "tool_use",
        ];
  const message = { id, type: "message", role: "assistant", model: "stand-in", content: [], usage };
  return [
    { type: "message_start", message },
    { type: "content_block_start", index: 0, content_block: block },
    { type: "content_block_delta", index: 0, delta },
    { type: "content_block_stop", index: 0 },
    { type: "message_delta", delta: { stop_reason: reason }, usage },
    { type: "message_stop" },
  ];
}

/** Has none of this machine's credentials or addresses. */
export function environmentOf(home: string, model: URL): Record<string, string | undefined> {
  return {
    PATH: process.env["PATH"],
    HOME: home,
    TMPDIR: home,
    ANTHROPIC_BASE_URL: model.origin,
    ANTHROPIC_API_KEY: "dummy",
    CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: "1",
    DISABLE_AUTOUPDATER: "1",
    DISABLE_TELEMETRY: "1",
  };
}
