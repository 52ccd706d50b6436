/**
 * Decides whether a list has a context, from as few entries as possible.
 *
 * @module
 */

import { LedgerError, quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { isOwnContext } from "../core/own-contexts.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { ConversationPort } from "./conversation.ts";
import { sizeOf } from "./entry-size.ts";
import type { ReadLimits } from "./formats/conversation-reader.ts";
import { cannotMatch, type Filters } from "./list-rejection.ts";
import { readConversation } from "./read-conversation.ts";
import type { ScanReader } from "./scan-reader.ts";
import { type Summary, summaryOf } from "./summary.ts";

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

async function isRejectedEarly(reader: ScanReader, id: string, filters: Filters): Promise<boolean> {
  const port = new CutPort(reader, listLimits);
  // The full read meets the same failure, and can tell what it means.
  return (await cannotMatch(port, id, filters).catch(() => false)) && !port.isCut;
}

/** Returns undefined if the entries that were not read may decide. */
function matches({ summary, isCut }: Reading, { user, source, failed }: Filters): boolean | undefined {
  if (summary === undefined) return isCut ? undefined : false;
  if (source !== "" && summary.source !== source) return false;
  if (user !== "" && summary.user !== "" && summary.user !== user) return false;
  if ((user === "" || summary.user === user) && (!failed || summary.failures > 0)) return true;
  return summary.problem === "" ? false : undefined;
}

async function readUpTo(reader: ScanReader, id: string, max: ReadLimits): Promise<Reading> {
  const port = new CutPort(reader, max);
  const conversation = await readConversation(port, id, reader.options);
  const summary = conversation && summaryOf(conversation);
  const { isCut, count } = port;
  const problem = `it is large, and only its first ${count} entries were read`;
  // Some tracers record the creation of an agent, with its instructions, as a trace of its own.
  const hasMessages =
    conversation?.messages.some(({ role, parts }) => role !== "system" || parts[0]?.kind !== "text") ?? false;
  return { summary: isCut && summary ? { ...summary, problem } : summary, hasMessages, isCut };
}

/** Gives no further entries once it has reached a limit. */
class CutPort implements ConversationPort {
  isCut = false;
  count = 0;
  #bytes = 0;
  readonly #source: ConversationPort;
  readonly #max: ReadLimits;
  /** By context: the last entry that was given. */
  readonly #given = new Map<string, bigint>();

  constructor(source: ConversationPort, max: ReadLimits) {
    this.#source = source;
    this.#max = max;
  }

  contexts(prefix: string): AsyncIterable<string> {
    return this.#source.contexts(prefix);
  }

  async *entries(contextId: string, after: bigint): AsyncGenerator<Entry, void> {
    if (this.isCut && !this.#given.has(contextId)) return;
    for await (const entry of this.#source.entries(contextId, after)) {
      if (entry.sequence > (this.#given.get(contextId) ?? 0n)) {
        this.isCut ||= this.count === this.#max.entries || (this.#bytes += sizeOf(entry)) > this.#max.bytes;
        if (this.isCut) return;
        this.count += 1;
        this.#given.set(contextId, entry.sequence);
      }
      yield entry;
    }
  }
}
