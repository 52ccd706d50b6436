import { safeJson } from "../../core/utf8.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { consoleLink } from "../console-link.ts";
import { entryUnlessContext } from "../entry-or-context.ts";
import { UsageError } from "../errors.ts";
import { namesTextSetting, notify, notRecordedTextFor } from "../notices.ts";
import { wholeNumber } from "../options.ts";
import { wholeId } from "../shortened-id.ts";

const grammar = {
  description: "print the messages of a conversation, with tool calls beside their results",
  takesLong: true,
  arguments: [
    [
      "<CTX>",
      "the conversation, or any context or CTX@SEQ that belongs to it, such as a trace or a search hit",
    ],
  ],
  options: {
    "--input": "print what the model was given for the answer at CTX@SEQ, or for the last answer",
    "--index <N>": {
      help: "with --input: chooses among the messages of one entry, from 0",
      parse: (text: string) => Number(wholeNumber(2n ** 32n - 1n)(text)),
    },
  },
  examples: `
Examples:
  converge-ledger show otel/planner/chat-7
  converge-ledger show otel/planner/chat-7 --json
  converge-ledger show otel/planner/chat-7 --input

Each message names its entry as CTX@SEQ, which --input, "why" and "prove" take. "converge-ledger conversations" lists the ids.`,
} as const satisfies Grammar;

/** `show CTX`: prints a conversation. */
export const showCommand = serverCommand(grammar, async (session, id, { input, index }) => {
  const { client, io, json, signal } = session;
  const given = await wholeId(session, id);
  const entry = await entryUnlessContext(session, given);
  if (index !== undefined && (input !== true || entry === undefined))
    throw new UsageError("--index chooses an answer of one entry; give CTX@SEQ and --input");
  if (input === true) {
    const answer = entry && { context: entry.contextId, sequence: entry.sequence, index };
    const read = await client.input(answer ?? given, { signal });
    const { inputText } = await import("../input-text.ts");
    return await io.stdout.write(json ? `${safeJson(read)}\n` : inputText(read));
  }
  const transcript = await client.conversation(entry?.contextId ?? given, { signal });
  const { transcriptText } = await import("../../readers/transcript-text.ts");
  await io.stdout.write(
    json
      ? `${JSON.stringify(transcript)}\n`
      : transcriptText(transcript, { isForTerminal: io.stdout.isTerminal }),
  );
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
