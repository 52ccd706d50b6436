import { safeJson } from "../../core/utf8.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { notify } from "../notices.ts";
import { escapeText } from "../text.ts";

const grammar = {
  description: "set the title of a conversation",
  takesLong: true,
  arguments: [
    ["<CTX>", "any context of the conversation"],
    ["<TITLE>", 'one line; "" returns to the title that the conversation had by itself'],
  ],
  options: {},
  examples: `
Examples:
  converge-ledger title langgraph/chat-7 "Refund of order 1182"
  converge-ledger title langgraph/chat-7 ""`,
} as const satisfies Grammar;

/** `title CTX TITLE`: names a conversation, and prints the title that it now has. */
export const titleCommand = serverCommand(grammar, async (session, contextId, title) => {
  const { client, io, json, signal } = session;
  const answer = await client.setTitle(contextId, title, { signal });
  if (json) await io.stdout.write(`${safeJson(answer)}\n`);
  else if (answer.title !== "") await io.stdout.write(`${escapeText(answer.title)}\n`);
  else await notify(session, "empty", "this conversation has no title, so lists show its first question");
});
