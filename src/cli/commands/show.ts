import { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { serverCommand, type Session } from "../session.ts";

const examples = `
Examples:
  converge-ledger show otel/planner/chat-7
  converge-ledger show otel/planner/chat-7 --json

Each message names its entry as CTX@SEQ, which "why" and "prove" take. "converge-ledger conversations" lists the ids.`;

/** `show CTX`: prints a conversation. */
export function showCommand(io: CliIo): Command {
  const command = new Command("show")
    .description("print the messages of a conversation, with tool calls beside their results")
    .argument("<CTX>", "the conversation, or any context that belongs to it, such as a trace");
  return serverCommand(
    io,
    command,
    examples,
    async ({ client, json, signal }: Session, contextId: string) => {
      const transcript = await client.conversation(contextId, { signal });
      const { transcriptText } = await import("../../conversations/transcript-text.ts");
      await io.stdout.write(json ? `${JSON.stringify(transcript)}\n` : transcriptText(transcript));
    },
  );
}
