import type { Feedback } from "../../client/feedback.ts";
import { safeJson } from "../../core/utf8.ts";
import { ratingText } from "../../readers/feedback/text.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { entryUnlessContext } from "../entry-or-context.ts";
import { UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import { wholeNumber } from "../options.ts";
import { escapeText, secondText } from "../text.ts";

const grammar = {
  description: "add a thumb, a score or a note to a message, or list those of a conversation",
  takesLong: true,
  arguments: [["<CTX>", "a conversation for its last answer, or the CTX@SEQ of a message"]],
  options: {
    "--thumb <WAY>": { help: "up, down, or none to take yours back", parse: thumbOf },
    "--note <TEXT>": "a note, or the explanation of a score",
    "--score <NUMBER>": { help: "a score, on any scale", parse: scoreOf },
    "--label <TEXT>": "a category, such as pass",
    "--name <NAME>": "of the score or label, such as relevance",
    "--index <N>": {
      help: "with CTX@SEQ: among the messages of that entry, from 0 [default: the last]",
      parse: wholeNumber(2n ** 32n - 1n),
    },
    "--message-id <ID>": "the application's id of the message",
    "--response-id <ID>": "the provider's id of the answer",
  },
  examples: `
Examples:
  converge-ledger feedback otel/planner/chat-7 --thumb down --note "quotes last year's price"
  converge-ledger feedback langgraph/chat-7@12 --name relevance --score 0.4
  converge-ledger feedback langgraph/chat-7 --message-id run-4f2a --thumb up
  converge-ledger feedback otel/planner/chat-7

Without these options it lists the feedback. "converge-ledger conversations --feedback flagged" finds conversations by it.`,
} as const satisfies Grammar;

/** `feedback CTX`: adds or lists feedback. */
export const feedbackCommand = serverCommand(grammar, async (session, given, options) => {
  const { client, io, json, signal } = session;
  const { thumb, note, score, label, name, index, messageId, responseId } = options;
  const contents = { thumb, note, score, label, name, messageId, responseId };
  const entry = await entryUnlessContext(session, given);
  if (entry === undefined && index !== undefined) throw new UsageError("--index belongs to CTX@SEQ");
  const id = entry?.contextId ?? given;
  const message = entry && {
    context: id,
    sequence: entry.sequence,
    index: index === undefined ? undefined : Number(index),
  };
  const isList = Object.values(contents).every((value) => value === undefined);
  const items = isList
    ? await client.feedback(id, { signal })
    : [await client.addFeedback(id, { ...contents, message, signal })];
  await io.stdout.write(items.map((item) => `${json ? safeJson(item) : lineOf(item)}\n`).join(""));
  if (items.length === 0) await notify(session, "empty", "this conversation has no feedback");
});

function lineOf(item: Feedback): string {
  const { context, sequence, time, message, messageId, note } = item;
  const place = message && `${message.context}@${message.sequence}`;
  const subject =
    [place, messageId && `message ${messageId}`].filter(Boolean).join(", ") || "the conversation";
  const cells = [`${context}@${sequence}`, secondText(time), `on ${subject}`, ratingText(item), note];
  return cells.filter(Boolean).map(escapeText).join("  ");
}

function thumbOf(text: string): "up" | "down" | "none" {
  if (text === "up" || text === "down" || text === "none") return text;
  throw new UsageError(`--thumb is ${JSON.stringify(text)}: give up, down or none`);
}

function scoreOf(text: string): number {
  if (text.trim() !== "" && Number.isFinite(Number(text))) return Number(text);
  throw new UsageError(`--score is ${JSON.stringify(text)}: give a number such as 0.8`);
}
