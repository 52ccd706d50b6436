import { proveConversation } from "../conversations/evidence/make.ts";
import type { Hasher } from "../core/hasher.ts";
import type { OutputOptions } from "./options.ts";
import { writeOutput } from "./output.ts";
import type { WitnessChoice } from "./proofs.ts";
import type { Session } from "./session.ts";
import { countText, escapeText } from "./text.ts";
import { tellingOfWaits } from "./witness-wait.ts";

/** `prove --conversation`: writes the file, and says on standard error what its reader gets and needs. */
export async function writeConversation(
  session: Session,
  hasher: Hasher,
  contextId: string,
  options: OutputOptions & WitnessChoice,
): Promise<void> {
  const { client, io, json, signal } = session;
  const { text, conversation, messages, contexts, missing, keys } = await tellingOfWaits(session, (onWait) =>
    proveConversation(client, contextId, { ...options, hasher, signal, onWait }),
  );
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
  await writeOutput(session, options, { text, summary, facts, field: "evidence" });
  if (json) return;
  const notes = [
    "the file has every entry in full, also what its page does not show: system prompts, state and metadata. A later erasure does not reach it",
    ...sharedWith.map((other) => `it also has spans of the conversation ${other}, which shares a trace`),
    ...missing.map(
      (part) =>
        `incomplete: ${part} is named, but does not exist, may not be read, or is no part of it. verify fails without --accept-incomplete`,
    ),
    ...keys.map((key) => `give the reader this key, separately from the file: ${key}`),
  ];
  await io.stderr.write(notes.map((note) => `${escapeText(note)}\n`).join(""));
}
