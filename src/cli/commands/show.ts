import { type Grammar, serverCommand } from "../command.ts";
import { consoleLink } from "../console-link.ts";
import { entryUnlessContext } from "../entry-or-context.ts";
import { namesTextSetting, notify, notRecordedTextFor } from "../notices.ts";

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
  const entry = await entryUnlessContext(session, given);
  const transcript = await client.conversation(entry?.contextId ?? given, { signal });
  const { transcriptText } = await import("../../readers/transcript-text.ts");
  await io.stdout.write(json ? `${JSON.stringify(transcript)}\n` : transcriptText(transcript));
  if (io.stdout.isTerminal && !json && io.memory === undefined)
    await io.stdout.write(
      `\nIn the console: ${consoleLink(session.url, `in/${encodeURIComponent(transcript.id)}`)}\n`,
    );
  const lacksText = transcript.messages.some(({ parts }) =>
    parts.some(({ text }) => text === "(not recorded)"),
  );
  if (lacksText && !namesTextSetting(transcript.problem))
    await notify(session, "not-recorded", notRecordedTextFor([transcript.problem]));
});
