/**
 * Stores a conversation as the OpenAI Agents SDK for JavaScript does: all items of a run at its end.
 *
 * @module
 */

import { LedgerSession } from "../../../adapters/openai-agents/session.ts";
import type { Step } from "../agents.ts";
import type { Conversation, Reply } from "../conversation.ts";

const status = "completed";

export function openaiAgentsSteps({ agent, id, runs }: Conversation): Step[] {
  return runs.map(({ endMs, question, replies }) => ({
    atMs: endMs,
    run: (shop) =>
      new LedgerSession<object>({ client: shop[agent].ledger, sessionId: id }).addItems([
        { type: "message", role: "user", content: question },
        ...replies.flatMap(itemsOf),
      ]),
  }));
}

function itemsOf({ id, text, calls }: Reply): object[] {
  if (calls.length === 0)
    return [
      {
        id: `msg_${id}`,
        type: "message",
        role: "assistant",
        status,
        content: [{ type: "output_text", text }],
      },
    ];
  return [
    ...calls.map(({ id: callId, name, args }) => ({
      type: "function_call",
      callId,
      name,
      status,
      arguments: JSON.stringify(args),
    })),
    ...calls.map(({ id: callId, name, output, hasFailed }) => {
      const failure = `An error occurred while running the tool. Please try again. Error: Error: ${output}`;
      return {
        type: "function_call_result",
        name,
        callId,
        status,
        output: { type: "text", text: hasFailed ? failure : output },
      };
    }),
  ];
}
