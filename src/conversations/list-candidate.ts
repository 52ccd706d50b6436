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
import { readConversation } from "./read-conversation.ts";
import type { ScanReader } from "./scan-reader.ts";
import { summaryOf } from "./summary.ts";

/** The line of a context in the list, a gap, or undefined if the context is not listed. */
type Verdict = ConversationSummary | string | undefined;

const listLimits: ReadLimits = { entries: limits.summaryEntriesMax, bytes: limits.summaryBytesMax };

/** Throws only what ends the whole call. */
export async function examine(reader: ScanReader, context: ContextInfo, filters: Filters): Promise<Verdict> {
  const id = context.contextId;
  const bounded = cutPort(reader, reader.options);
  // The full read meets the same failure, and can tell what it means.
  if (isOwnContext(id) || ((await cannotMatch(bounded, id, filters).catch(() => false)) && !bounded.isCut()))
    return undefined;
  try {
    return await verdictOf(reader, context, filters, listLimits);
  } catch (error) {
    if (reader.slot.mustPause) await reader.slot.pause();
    if (error instanceof LedgerError && error.code === "UNAUTHENTICATED") throw error;
    return gapOf(id, error instanceof LedgerError ? error.message : "its entries cannot be decoded");
  }
}

/** Reads further than the limits of a list only if the rest may decide. */
async function verdictOf(
  reader: ScanReader,
  context: ContextInfo,
  filters: Filters,
  max: ReadLimits,
): Promise<Verdict> {
  const [{ contextId: id, head }, { user, source, failed }] = [context, filters];
  const port = cutPort(reader, max);
  const conversation = await readConversation(port, id, reader.options);
  const cut = port.isCut() ? "it is large, and only its beginning was read" : "";
  const undecided = async (problem: string): Promise<Verdict> => {
    if (cut !== "" && max === listLimits) return await verdictOf(reader, context, filters, reader.options);
    return problem === "" ? undefined : gapOf(id, problem);
  };
  if (conversation === undefined) return await undecided(cut);
  if (source !== "" && conversation.source !== source) return undefined;
  const summary = summaryOf(conversation, head.appendedAtNs);
  summary.problem = cut || summary.problem;
  if ((user !== "" && !conversation.users.includes(user)) || (failed && summary.failures === 0))
    return await undecided(summary.problem);
  // Some tracers record the creation of an agent, with its instructions, as a trace of its own.
  const hasMessages = conversation.messages.some(
    ({ role, parts }) => role !== "system" || parts[0]?.kind !== "text",
  );
  // An erasure by user must also find the traces and threads that have no messages.
  return hasMessages || summary.problem !== "" || user !== "" ? summary : undefined;
}

function gapOf(id: string, problem: string): string {
  return `${quote(id)} may be a conversation that belongs in the list: ${problem}`;
}

/** Gives no further entries once it has reached a limit. */
function cutPort(reader: ScanReader, max: ReadLimits): ConversationPort & { isCut(): boolean } {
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
