import { parseReference } from "../../core/causes.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { latestSequence, notify, notRecordedText } from "../notices.ts";

const grammar = {
  description: "print the messages of a conversation, with tool calls beside their results",
  takesLong: true,
  arguments: [
    [
      "<CTX>",
      "the conversation, or any context or CTX@SEQ that belongs to it, such as a trace or a search hit",
    ],
  ],
  examples: `
Examples:
  converge-ledger show otel/planner/chat-7
  converge-ledger show otel/planner/chat-7 --json

Each message names its entry as CTX@SEQ, which "why" and "prove" take. "converge-ledger conversations" lists the ids.`,
} as const satisfies Grammar;

/** `show CTX`: prints a conversation. */
export const showCommand = serverCommand(grammar, async (session, given) => {
  const { client, io, json, signal } = session;
  const named = parseReference(given)?.contextId;
  const isEntry = named !== undefined && (await latestSequence(session, given).catch(() => 0n)) === 0n;
  const transcript = await client.conversation(isEntry ? named : given, { signal });
  const { transcriptText } = await import("../../conversations/transcript-text.ts");
  await io.stdout.write(json ? `${JSON.stringify(transcript)}\n` : transcriptText(transcript));
  if (transcript.messages.some(({ parts }) => parts.some(({ text }) => text === "(not recorded)")))
    await notify(session, "not-recorded", notRecordedText);
});
