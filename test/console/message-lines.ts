import type { Conversation } from "../../src/readers/formats/conversation-reader.ts";
import { type Format, formatOf, readerOf } from "../../src/readers/formats/recognise.ts";
import type { Message, Part } from "../../src/readers/message.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";

export function conversationOf(
  entries: readonly Entry[],
  format: Format | undefined = formatOf(entries),
): Conversation {
  if (format === undefined) throw new Error("the entries are not recognised");
  const reader = readerOf(format);
  for (const entry of entries) reader.add(entry);
  return reader.conversation();
}

/** Returns a message in the form of `Report.reported`. */
export function linesOf({ role, parts, tokens, model }: Message): string[] {
  const lines = parts.map((part) => lineOf(role, part));
  return tokens === undefined ? lines : [...lines, `tokens ${tokens.input} ${tokens.output} ${model}`];
}

function lineOf(role: string, part: Part): string {
  if (part.kind === "text") return `${role}: ${part.text}`;
  if (part.kind === "reasoning") return `reasoning: ${part.text}`;
  if (part.kind === "call")
    return `call ${part.id} ${part.name} ${JSON.stringify(JSON.parse(textOf(part.arguments)))}`;
  if (part.kind === "result")
    return `${part.isError ? "error" : "result"} ${part.callId} ${textOf(part.value)}`;
  return part.kind === "file" ? `file ${part.mediaType}` : part.kind;
}

function textOf(json: Uint8Array): string {
  const text = new TextDecoder().decode(json);
  return text.startsWith('"') ? (JSON.parse(text) as string) : text;
}
