/**
 * Decides whether a list has a context, from as few entries as possible.
 *
 * @module
 */

import { LedgerError, quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { isOwnContext } from "../core/own-contexts.ts";
import type { ConversationSummary } from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { ContextInfo } from "../ledger/ledger-api.ts";
import { usersOf } from "./conversation-users.ts";
import type { LedgerPort } from "./ledger-port.ts";
import { embeddingText } from "./formats/otel/turns/wording.ts";
import { cannotMatch, type Filters } from "./list-rejection.ts";
import type { Message } from "./message.ts";
import type { ContextReads } from "./read-context.ts";
import { readConversation } from "./read-conversation.ts";
import type { ScanReader } from "./scan-reader.ts";
import { summaryOf, unreadPartsOf } from "./summary.ts";

/** Without a summary or a gap, the context is not listed. */
interface Verdict {
  readonly summary?: ConversationSummary;
  readonly gap?: string;
}

/** Reads the contexts side by side, but large ones take turns. Throws only what ends the whole call. */
export async function examineAll(
  reader: ScanReader,
  contexts: readonly ContextInfo[],
  filters: Filters,
): Promise<Verdict[]> {
  const verdictOf = async (context: ContextInfo): Promise<Verdict> => {
    using port = reader.another();
    try {
      return await examine(port, context, filters);
    } catch (error) {
      if (reader.slot.mustPause) await reader.slot.pause();
      if (!(error instanceof LedgerError))
        return undecided(context.contextId, "its entries cannot be decoded");
      if (error.code === "UNAUTHENTICATED" || error.facts.reason === "OVERLOADED") throw error;
      return undecided(context.contextId, error.message);
    }
  };
  return await Promise.all(contexts.map(verdictOf));
}

async function examine(
  port: LedgerPort,
  { contextId: id }: ContextInfo,
  filters: Filters,
): Promise<Verdict> {
  const { user, source, failed } = filters;
  const outline = (): ContextReads => port.reads(id, { isOutline: true });
  // The full read meets the same failure, and can tell what it means.
  if (isOwnContext(id) || (await cannotMatch(outline(), id, filters).catch(() => false))) return {};
  const bytes = Math.min(port.options.bytes, failed || user !== "" ? Infinity : limits.summaryBytesMax);
  const reads = port.reads(id, { bytes, cutsAtLimit: true });
  const conversation = await readConversation(reads, id, port.options);
  const cut = reads.isCut ? "it is large, and only its beginning was read" : "";
  if (conversation === undefined) return undecided(id, cut);
  if (source !== "" && conversation.source !== source) return {};
  const summary = summaryOf(conversation);
  summary.problem = [cut, summary.problem].filter(Boolean).join("; ");
  // A caveat is about what was read, and leaves no filter undecided.
  const unread = unreadPartsOf(conversation);
  if (user !== "" && !conversation.users.includes(user)) {
    const isNamedLater = reads.isCut && (await usersOf(outline(), conversation)).includes(user);
    if (!isNamedLater) return undecided(id, unread);
    summary.user ||= user;
  }
  if (failed && !summary.failed) return undecided(id, cut || unread);
  // An erasure by user must also find the traces and threads that have no messages.
  return conversation.messages.some(isSaid) || summary.problem !== "" || user !== "" ? { summary } : {};
}

function undecided(id: string, problem: string): Verdict {
  return problem === ""
    ? {}
    : { gap: `${quote(id)} may be a conversation that belongs in the list: ${problem}` };
}

/** Some tracers record the creation of an agent, with its instructions, as a trace of its own. Indexing has only embeddings. */
export function isSaid({ role, parts: [first] }: Message): boolean {
  return (
    role !== "system" ||
    !(first?.kind === "text" || (first?.kind === "notice" && first.text === embeddingText))
  );
}
