import type { ErasedEntries } from "../../client/erasure-calls.ts";
import type { ErasedAttachment } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { escapeText } from "../text.ts";

interface Erased {
  readonly contextId: string;
  readonly entries: ErasedEntries;
  /** Those that the erasure names itself. */
  readonly told: readonly ErasedAttachment[];
}

/**
 * Names the notes that outlast the erasure of their messages' entries, because a note may quote its message. A range leaves them,
 * since it may be the pruning of a thread.
 */
export async function namingStayingNotes(
  session: Session,
  { contextId, entries, told }: Erased,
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
    if (
      told.some(
        (each) => each.contextId === context && each.fromSequence <= sequence && sequence <= each.toSequence,
      )
    )
      continue;
    const [entry] = await client.last(context, { before: sequence + 1n, limit: 1, signal });
    if (entry?.sequence !== sequence || entry.erased) continue;
    const text = `${context}@${sequence} stays: it is a note on an erased message, and may quote it`;
    await notify(session, "feedback-stays", escapeText(text), {
      contextId: context,
      sequence: String(sequence),
    });
  }
}
