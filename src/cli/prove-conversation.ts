import type { ProveOptions } from "../client/when-cosigned.ts";
import { proveConversation } from "../conversations/evidence/make.ts";
import type { WrittenText } from "./output.ts";
import type { Session } from "./session.ts";
import { countText, escapeText } from "./text.ts";

/** `prove --conversation`. The notes say what the reader of the file gets and needs. */
export async function conversationProof(
  { client }: Session,
  contextId: string,
  options: ProveOptions,
): Promise<WrittenText> {
  const made = await proveConversation(client, contextId, options);
  const { text, conversation, messages, contexts, missing, keys } = made;
  const { id, members } = conversation;
  const said = messages.filter(({ parts }) => parts[0]?.kind !== "gap").length;
  const entries = contexts.reduce((sum, context) => sum + context.entries.length, 0);
  const erased = members.reduce((sum, member) => sum + member.erased, 0);
  const sharedWith = [...new Set(members.flatMap((member) => member.sharedWith))];
  const cosigned = contexts.every(({ proven }) => proven.cosigners !== undefined);
  const summary = [
    `conversation ${escapeText(id)}: ${countText(said, "message", "messages")}`,
    `${countText(entries)} in ${countText(contexts.length, "context", "contexts")}`,
    ...(erased > 0 ? [`${erased} erased`] : []),
    ...(cosigned ? ["cosigned"] : []),
  ].join(", ");
  const counts = { messages: said, contexts: contexts.length, entries, erased };
  const facts = { contextId: id, ...counts, cosigned, missing, sharedWith, keys };
  const notes = [
    "the file has every entry in full, also what its page does not show: system prompts, state and metadata. A later erasure does not reach it",
    ...sharedWith.map((other) => `it also has spans of the conversation ${other}, which shares a trace`),
    ...missing.map(
      (part) =>
        `incomplete: ${part} is named, but does not exist, may not be read, or is no part of it. verify fails without --accept-incomplete`,
    ),
    ...keys.map((key) => `give the reader this key, separately from the file: ${key}`),
  ];
  return { text, summary, facts, field: "evidence", notes: notes.map(escapeText) };
}
