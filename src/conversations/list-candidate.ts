/**
 * Decides whether a list has a context, from as few entries as possible.
 *
 * @module
 */

import { LedgerError, quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { isOwnContext } from "../core/own-contexts.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { ConversationPort } from "./conversation.ts";
import { sizeOf } from "./entry-size.ts";
import type { ReadLimits } from "./formats/conversation-reader.ts";
import { identify } from "./members.ts";
import { readConversation } from "./read-conversation.ts";
import type { ScanReader } from "./scan-reader.ts";
import { type Summary, summaryOf } from "./summary.ts";

/** An empty text matches all. */
export interface Filters {
  readonly user: string;
  readonly source: string;
  readonly failed: boolean;
}

/** Neither field: the context is not listed. */
export interface Verdict {
  readonly summary?: Summary;
  readonly gap?: string;
}

interface Reading {
  readonly summary: Summary | undefined;
  readonly hasMessages: boolean;
  readonly isCut: boolean;
}

/** The frameworks name the user in one of their first entries, if at all. */
const userEntries = 4;
const listLimits: ReadLimits = { entries: limits.summaryEntriesMax, bytes: limits.summaryBytesMax };

/** Throws only what ends the whole call. */
export async function examine(reader: ScanReader, id: string, filters: Filters): Promise<Verdict> {
  try {
    if (isOwnContext(id) || (await isRejectedEarly(reader, id, filters))) return {};
    let reading = await readUpTo(reader, id, listLimits);
    if (reading.isCut && matches(reading, filters) === undefined)
      reading = await readUpTo(reader, id, reader.options);
    const { summary, hasMessages } = reading;
    const isMatch = matches(reading, filters);
    if (isMatch === undefined) return gapOf(id, summary?.problem ?? "its first entries tell no format");
    // An erasure by user must also find the traces and threads that have no messages.
    const isShown = hasMessages || summary?.problem !== "" || filters.user !== "";
    return isMatch && isShown && summary !== undefined ? { summary } : {};
  } catch (error) {
    if (reader.slot.mustPause) await reader.slot.pause();
    if (error instanceof LedgerError && error.code === "UNAUTHENTICATED") throw error;
    return gapOf(id, error instanceof LedgerError ? error.message : "its entries cannot be decoded");
  }
}

function gapOf(id: string, problem: string): Verdict {
  return { gap: `${quote(id)} may be a conversation that belongs in the list: ${problem}` };
}

async function isRejectedEarly(reader: ScanReader, id: string, { user, source }: Filters): Promise<boolean> {
  if (tracePrefixOf(id) !== undefined) {
    const firstRecords = shortPort(reader, (contextId) => tracePrefixOf(contextId) !== undefined);
    const identity = await identify(firstRecords, id);
    return identity !== undefined && (identity.id !== id || (source !== "" && identity.source !== source));
  }
  if (user === "" && source === "") return false;
  const port = shortPort(
    reader,
    (contextId, { key, sequence }) => contextId === id && (key === "trace" || sequence >= userEntries),
  );
  const { summary } = await readUpTo(reader, id, listLimits, port);
  if (summary === undefined) return false;
  // Later entries may show that plain messages belong to a framework.
  const isOtherSource = source !== "" && summary.source !== source && summary.source !== "plain";
  return isOtherSource || (user !== "" && summary.user !== "" && summary.user !== user);
}

/** Returns undefined if the entries that were not read may decide. */
function matches({ summary, isCut }: Reading, { user, source, failed }: Filters): boolean | undefined {
  if (summary === undefined) return isCut ? undefined : false;
  if (source !== "" && summary.source !== source) return false;
  if (user !== "" && summary.user !== "" && summary.user !== user) return false;
  if ((user === "" || summary.user === user) && (!failed || summary.failures > 0)) return true;
  return summary.problem === "" ? false : undefined;
}

async function readUpTo(
  reader: ScanReader,
  id: string,
  max: ReadLimits,
  source: ConversationPort = reader,
): Promise<Reading> {
  const counted = new Map<string, bigint>();
  let [entries, bytes, isCut] = [0, 0, false];
  const port: ConversationPort = {
    contexts: (prefix) => source.contexts(prefix),
    async *entries(contextId, after) {
      if (isCut && !counted.has(contextId)) return;
      for await (const entry of source.entries(contextId, after)) {
        if (entry.sequence > (counted.get(contextId) ?? 0n)) {
          isCut ||= (entries += 1) > max.entries || (bytes += sizeOf(entry)) > max.bytes;
          if (isCut) return;
          counted.set(contextId, entry.sequence);
        }
        yield entry;
      }
    },
  };
  const conversation = await readConversation(port, id, reader.options);
  const summary = conversation && summaryOf(conversation);
  const problem = `it is large, and only its first ${entries - 1} entries were read`;
  const hasMessages = (conversation?.messages.length ?? 0) > 0;
  return { summary: isCut && summary ? { ...summary, problem } : summary, hasMessages, isCut };
}

function shortPort(
  port: ConversationPort,
  isLast: (contextId: string, entry: Entry) => boolean,
): ConversationPort {
  return {
    contexts: (prefix) => port.contexts(prefix),
    async *entries(contextId, after) {
      for await (const entry of port.entries(contextId, after)) {
        yield entry;
        if (isLast(contextId, entry)) return;
      }
    },
  };
}
