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
import type { ConversationPort } from "./conversation.ts";
import { sizeOf } from "./entry-size.ts";
import type { ReadLimits } from "./formats/conversation-reader.ts";
import { cannotMatch, type Filters } from "./list-rejection.ts";
import type { Message } from "./message.ts";
import { readConversation } from "./read-conversation.ts";
import type { ScanReader } from "./scan-reader.ts";
import { summaryOf } from "./summary.ts";

/** Without a summary or a gap, the context is not listed. */
interface Verdict {
  readonly summary?: ConversationSummary;
  readonly gap?: string;
  /** True if the entries that were not read may decide. */
  readonly isOpen?: boolean;
}

export const listLimits: ReadLimits = { entries: limits.summaryEntriesMax, bytes: limits.summaryBytesMax };

/** Reads the beginnings side by side, and what they leave open one at a time. Throws only what ends the whole call. */
export async function examineAll(
  reader: ScanReader,
  contexts: readonly ContextInfo[],
  filters: Filters,
): Promise<Verdict[]> {
  const verdicts = await Promise.all(
    contexts.map((context) => examine(reader, context, filters, listLimits)),
  );
  for (const [at, context] of contexts.entries()) {
    if (verdicts[at]?.isOpen === true) verdicts[at] = await examine(reader, context, filters, reader.options);
    reader.release();
  }
  return verdicts;
}

async function examine(
  reader: ScanReader,
  context: ContextInfo,
  filters: Filters,
  max: ReadLimits,
): Promise<Verdict> {
  const [{ contextId: id, head }, { user, source, failed }] = [context, filters];
  const port = cutPort(reader, max);
  const undecided = (problem: string): Verdict =>
    problem === ""
      ? {}
      : {
          gap: `${quote(id)} may be a conversation that belongs in the list: ${problem}`,
          isOpen: port.isCut(),
        };
  try {
    // The full read meets the same failure, and can tell what it means.
    if (isOwnContext(id) || ((await cannotMatch(port, id, filters).catch(() => false)) && !port.isCut()))
      return {};
    const conversation = await readConversation(port, id, reader.options);
    const cut = port.isCut() ? "it is large, and only its beginning was read" : "";
    if (conversation === undefined) return undecided(cut);
    if (source !== "" && conversation.source !== source) return {};
    const summary = summaryOf(conversation, head.appendedAtNs);
    summary.problem = cut || summary.problem;
    if ((user !== "" && !conversation.users.includes(user)) || (failed && !summary.failed))
      return undecided(summary.problem);
    // An erasure by user must also find the traces and threads that have no messages.
    return conversation.messages.some(isSaid) || summary.problem !== "" || user !== "" ? { summary } : {};
  } catch (error) {
    if (reader.slot.mustPause) await reader.slot.pause();
    if (error instanceof LedgerError && error.code === "UNAUTHENTICATED") throw error;
    return undecided(error instanceof LedgerError ? error.message : "its entries cannot be decoded");
  }
}

/** Some tracers record the creation of an agent, with its instructions, as a trace of its own. */
export function isSaid({ role, parts }: Message): boolean {
  return role !== "system" || parts[0]?.kind !== "text";
}

/** Gives no further entries once it has reached a limit. */
export function cutPort(reader: ScanReader, max: ReadLimits): ConversationPort & { isCut(): boolean } {
  const lastGiven = new Map<string, bigint>();
  let [entries, bytes] = [0, 0];
  const isCut = (): boolean => entries > max.entries || bytes > max.bytes;
  return {
    isCut,
    contexts: (prefix) => reader.contexts(prefix),
    async *entries(contextId, after) {
      if (isCut() && !lastGiven.has(contextId)) return;
      for await (const entry of reader.entries(contextId, after)) {
        if (entry.sequence > (lastGiven.get(contextId) ?? 0n)) {
          [entries, bytes] = [entries + 1, bytes + sizeOf(entry)];
          if (isCut()) return;
          lastGiven.set(contextId, entry.sequence);
        }
        yield entry;
      }
    },
  };
}
