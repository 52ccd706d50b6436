/**
 * Finds the feedback on the messages that the erasure of an entry destroys. A message that another entry repeats, as a later list or
 * checkpoint does, keeps its feedback.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { feedbackContextOf } from "../../../readers/feedback/contexts.ts";
import { readAllFeedback } from "../../../readers/feedback/read.ts";
import type { Anchor, StoredFeedback } from "../../../readers/feedback/record.ts";
import { Targets } from "../../../readers/feedback/targets.ts";
import type { Conversation, ConversationPort } from "../../../readers/conversation.ts";
import { conversationIdOf, possibleOwnersOf } from "../../../readers/members.ts";
import { readTrace, type ReadTrace } from "../../../readers/read-context.ts";
import { readConversation } from "../../../readers/read-conversation.ts";
import type { ScanReader } from "../../scan-reader.ts";
import { type Attachment, attachmentsAt, type Subject, withoutEntry } from "./attachment.ts";

/** The messages of a conversation with and without the subject. */
interface Change {
  readonly before: Targets | undefined;
  readonly after: Targets | undefined;
  readonly gaps: Conversation["members"][number]["gaps"];
}

/** Rejects with LedgerError. */
export async function feedbackOf(reader: ScanReader, subject: Subject): Promise<Attachment[]> {
  const { contextId, sequence } = subject;
  const isTrace = tracePrefixOf(contextId) !== undefined;
  const trace = isTrace ? await readTrace(reader.outlines(), contextId) : undefined;
  const spanId = trace?.spans.find((span) => span.sequence === sequence)?.id;
  const ownerIds = await (trace ? ownersOfTrace(reader, trace) : ownersOfStored(reader, contextId));
  const found: Attachment[] = [];
  for (const ownerId of new Set([contextId, ...ownerIds])) {
    const feedbackId = feedbackContextOf(ownerId);
    const memberId = trace?.conversations.includes(ownerId) ? ownerId : contextId;
    const taken: bigint[] = [];
    let change: Change | undefined;
    for (const item of await readAllFeedback(reader, feedbackId))
      if (item.anchor?.context === contextId) {
        change ??= await readChange(reader, memberId, subject);
        if (isLost(item.anchor, sequence, change) || losesNamed(item, change)) taken.push(item.sequence);
      } else if (ownerId === contextId && isOfSpan(item, spanId)) taken.push(item.sequence);
    found.push(...attachmentsAt(feedbackId, taken));
  }
  return found;
}

/** The context may be full of large files, so it is not identified before it is known to have feedback. */
async function ownersOfStored(port: ConversationPort, contextId: string): Promise<string[]> {
  for await (const entry of port.entries(contextId, 0n)) return await possibleOwnersOf(contextId, entry);
  return [];
}

/** The feedback on a chat that is stored and traced is with any of its conversations. */
async function ownersOfTrace(reader: ScanReader, { contextId, conversations }: ReadTrace): Promise<string[]> {
  if ((await conversationIdOf(reader.outlines(), contextId)) === undefined) return [];
  const { id, halves: linked } = await reader.chatOf(contextId);
  return [id, ...conversations, ...linked.map((each) => each.id)];
}

function isOfSpan({ anchor, spanId }: StoredFeedback, id: string | undefined): boolean {
  return anchor === undefined && id !== undefined && spanId === id;
}

/** The anchor of an answer that got its feedback while it was streamed is no longer the entry that has it. */
function losesNamed(item: StoredFeedback, { before, after }: Change): boolean {
  return item.messageId !== undefined && before?.of(item) !== undefined && after?.of(item) === undefined;
}

function isLost({ sequence, checksum }: Anchor, subject: bigint, change: Change): boolean {
  const [before = 0, after = 0] = [change.before?.countAlike(checksum), change.after?.countAlike(checksum)];
  if (BigInt(sequence) === subject) return after === 0 || after < before;
  // The message has outlasted the entry that the item names, and the subject has its last copy.
  const isAnchorErased = change.gaps.some(({ from, to }) => from <= sequence && sequence <= to);
  return isAnchorErased && before > 0 && after === 0;
}

async function readChange(reader: ScanReader, memberId: string, subject: Subject): Promise<Change> {
  const id = (await conversationIdOf(reader.outlines(), memberId)) ?? memberId;
  const read = (port: ConversationPort): Promise<Conversation | undefined> =>
    readConversation(port, id, reader.options);
  const whole = await read(reader);
  const rest = await read(withoutEntry(reader, subject));
  return {
    before: whole && new Targets(whole),
    after: rest && new Targets(rest),
    gaps: whole?.members.find(({ contextId }) => contextId === subject.contextId)?.gaps ?? [],
  };
}
