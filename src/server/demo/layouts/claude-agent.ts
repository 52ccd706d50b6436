/**
 * Stores a conversation as the Claude Agent SDK does: a transcript with a line for each block of content.
 *
 * @module
 */

import { LedgerSessionStore } from "../../../adapters/claude-agent/index.ts";
import { agents, type Step } from "../agents.ts";
import type { Conversation, Reply } from "../conversation.ts";
import type { SeededRandom } from "../random.ts";

export function claudeAgentSteps({ agent, id, runs }: Conversation, random: SeededRandom): Step[] {
  let parentUuid: string | null = null;
  const line = (
    type: "user" | "assistant",
    atMs: number,
    message: object,
  ): { type: string; uuid: string } => {
    const timestamp = new Date(atMs).toISOString();
    const made = {
      parentUuid,
      isSidechain: false,
      type,
      message: { role: type, ...message },
      uuid: random.uuid(),
      timestamp,
      sessionId: id,
    };
    parentUuid = made.uuid;
    return made;
  };
  return runs.map(({ startMs, endMs, question, replies }) => {
    const lines = [
      line("user", startMs, { content: question }),
      ...replies.flatMap((reply) => [
        ...messagesOf(reply, agents[agent].model).map((message) => line("assistant", reply.endMs, message)),
        ...reply.calls
          .toSorted((a, b) => a.endMs - b.endMs)
          .map((call) => {
            const result = {
              type: "tool_result",
              tool_use_id: call.id,
              content: call.output,
              is_error: call.hasFailed,
            };
            return line("user", call.endMs, { content: [result] });
          }),
      ]),
    ];
    return {
      atMs: endMs,
      run: (shop) =>
        new LedgerSessionStore({ client: shop[agent].ledger }).append(
          { projectKey: agent, sessionId: id },
          lines,
        ),
    };
  });
}

/** Every block repeats the id and the usage of its message. */
function messagesOf({ id, text, calls, inputTokens, outputTokens }: Reply, model: string): object[] {
  const uses = calls.map((call) => ({ type: "tool_use", id: call.id, name: call.name, input: call.args }));
  return (uses.length > 0 ? uses : [{ type: "text", text }]).map((block) => ({
    id: `msg_${id}`,
    type: "message",
    model,
    content: [block],
    stop_reason: uses.length > 0 ? "tool_use" : "end_turn",
    usage: { input_tokens: inputTokens, output_tokens: outputTokens },
  }));
}
