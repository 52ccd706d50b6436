import type { ErasedEntries } from "../../client/erasure-calls.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { escapeText } from "../text.ts";

/**
 * Names the notes on the messages that `erase` destroys, because a note may quote its message. The server keeps them: it cannot
 * tell such an erasure from the pruning of a thread.
 */
export async function namingStayingNotes(
  session: Session,
  contextId: string,
  entries: ErasedEntries,
  erase: () => Promise<void>,
): Promise<void> {
  const { client, signal } = session;
  const { from = 1n, to = Infinity } = typeof entries === "object" ? entries : {};
  // The context may be no conversation, and a token that may erase need not be allowed to read.
  const feedback = await client.feedback(contextId, { signal }).catch(() => []);
  const notes = feedback.filter(
    ({ note, message }) =>
      note !== "" && message?.context === contextId && from <= message.sequence && message.sequence <= to,
  );
  await erase();
  for (const { context, sequence } of notes) {
    const [entry] = await client.last(context, { before: sequence + 1n, limit: 1, signal });
    if (entry?.sequence !== sequence || entry.erased) continue;
    const text = `${context}@${sequence} stays: it is a note on an erased message, and may quote it`;
    await notify(session, "feedback-stays", escapeText(text), {
      contextId: context,
      sequence: String(sequence),
    });
  }
}
