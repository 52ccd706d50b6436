/**
 * The two ways in which a server reads a conversation. Both go on with its kept readers, if the call has `readers`.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import { gauge } from "../core/memory-gauge.ts";
import { shares } from "../core/memory-shares.ts";
import { abridgersOf } from "./abridgement.ts";
import type { Caveat } from "./caveat.ts";
import type { Conversation } from "./conversation.ts";
import type { Trace } from "./formats/otel/trace.ts";
import type { Detail, Loan, Readers } from "./kept-readers.ts";
import type { LedgerPort } from "./ledger-port.ts";
import type { ContextReadOptions, ContextReads } from "./read-context.ts";
import { readConversation } from "./read-conversation.ts";
import { type LastEntry, OutdatedProgress, ReadProgress } from "./read-progress.ts";
import { sharedTracesOf } from "./shared-traces.ts";

export interface Reading {
  /** Undefined unless the context is the main one of a conversation. It is only the beginning if `reads.isCut`. */
  readonly conversation: Conversation | undefined;
  readonly reads: ContextReads;
  readonly detail: Detail;
  /** Those of a traced conversation. */
  readonly traces: readonly Trace[] | undefined;
  /** What the readers keep. The port holds it until its release. */
  readonly kept: Readonly<ReadProgress["kept"]>;
  /** The last entry of each member, if the conversation is linear, not abridged, and may be going on. */
  readonly ends?: ReadonlyMap<string, LastEntry> | undefined;
  /** Set by `readLean` if it has begun at the first entry. */
  readonly startCause?: StartCause | undefined;
}

/**
 * Why a reading has begun at the first entry. `unknown`: nothing was kept. `changed`: what was kept no longer stands. `irregular`: the
 * new entries may change closed turns. `size`: it has to be abridged.
 */
export type StartCause = "unknown" | "changed" | "irregular" | "size";

interface Attempt extends ContextReadOptions {
  /** The conversation that a refusal names. */
  readonly name?: string | undefined;
  readonly isShown?: boolean;
}

/** The memory for the objects and the step of an entry or a message. It only raises the number of entries that any server reads. */
const entryBytesMin = 256;

const recentMs = 10 * 60_000;
/** A resume point takes far less memory than readers, so older conversations get one too. */
const runningMs = 60 * 60_000;

const comparedByEnds: Caveat = {
  kind: "cut",
  text: "it is so large that edits and quotations were found only by the ends of long texts: give the server more memory",
  affectsSums: true,
};

/**
 * Reads a conversation of any size for its steps and the beginnings of its texts. It is read whole if it is small, and otherwise
 * again with less of each message, until it fits. With `cutsAtLimit`, one of too many messages is cut. Otherwise
 * CONVERSATION_TOO_LARGE is thrown.
 */
export async function readLean(port: LedgerPort, id: string, { cutsAtLimit = false } = {}): Promise<Reading> {
  using loan = await port.borrow(id);
  const { bytes, entries } = port.options;
  let startCause: StartCause | undefined = loan.readers === undefined ? "unknown" : undefined;
  for (let readers = loan.readers ?? newReaders("whole", loan); ;) {
    const { detail, needsTexts } = readers;
    // After a cut no member is confirmed, so kept readers would give what is erased or withheld.
    const isLastAttempt = detail === "brief" && readers !== loan.readers;
    try {
      const reading = await readWith(port, id, loan, readers, {
        bytes: detail === "whole" && needsTexts !== true ? Math.min(shares.smallReadBytes, bytes) : bytes,
        entries: Math.max(entries, Math.floor(bytes / entryBytesMin)),
        cutsAtLimit: cutsAtLimit && isLastAttempt,
      });
      return { ...reading, startCause };
    } catch (error) {
      startCause ??= error instanceof OutdatedProgress ? "changed" : "size";
      if (error instanceof OutdatedProgress) readers = newReaders("whole", loan);
      else if (!isTooLarge(error) || isLastAttempt) throw error;
      else if (detail === "lossless" && readers.progress.mayShrinkAlone)
        readers = newReaders(detail, loan, true);
      else readers = newReaders(detail === "whole" ? "lossless" : "brief", loan);
      if (!port.hasTurn) port.release();
    }
  }
}

/** Reads conversations with all their texts, such as the halves of a chat. Throws CONVERSATION_TOO_LARGE past the limits for all together. */
export async function readWhole(
  port: LedgerPort,
  ids: readonly string[],
  { isShown = false } = {},
): Promise<Reading[]> {
  using stack = new DisposableStack();
  const loans = new Map<string, Loan>();
  // All loans come before the turn of large reads, and in one order, so that no two calls wait for each other.
  for (const id of new Set(ids.toSorted())) loans.set(id, stack.use(await port.borrow(id)));
  const readings: Reading[] = [];
  const used = { entries: 0, bytes: 0 };
  for (const [id, loan] of [...loans].toSorted(([a], [b]) => ids.indexOf(a) - ids.indexOf(b))) {
    const reading = await readTexts(port, id, loan, { name: ids[0], isShown, used: { ...used } });
    used.entries += reading.kept.entries;
    used.bytes += reading.kept.bytes;
    readings.push(reading);
  }
  return readings;
}

async function readTexts(port: LedgerPort, id: string, loan: Loan, attempt: Attempt): Promise<Reading> {
  for (let readers = loan.readers?.detail === "whole" ? loan.readers : newReaders("whole", loan); ;) {
    try {
      return await readWith(port, id, loan, { ...readers, needsTexts: true }, attempt);
    } catch (error) {
      // Kept readers may have more than this caller needs, such as members that it may not read.
      const mayFitAnew = readers === loan.readers && isTooLarge(error) && !readers.progress.isResumable;
      const readsAlone = isTooLarge(error) && readers.progress.mayShrinkAlone;
      if (!mayFitAnew && !readsAlone && !(error instanceof OutdatedProgress)) throw error;
      await port.options.hold(-readers.progress.kept.bytes);
      readers = newReaders("whole", loan, readsAlone);
    }
  }
}

/** A brief reading may be cut at any entry, so it shares no trace. */
function newReaders(detail: Detail, { isKnown }: Loan, readsAlone = detail === "brief"): Readers {
  // Near the memory limit few readers are kept.
  const packsSpans = isKnown && gauge.hasSpareRoom();
  return { detail, readsAlone, progress: new ReadProgress(abridgersOf[detail](), { packsSpans }) };
}

async function readWith(
  port: LedgerPort,
  id: string,
  loan: Loan,
  readers: Readers,
  { name = id, isShown, ...options }: Attempt,
): Promise<Reading> {
  const { detail, progress } = readers;
  let unchanged: ReadonlySet<string> = new Set();
  const isUnchanged = (contextId: string): boolean => {
    if (unchanged.has(contextId)) port.noteProbe(contextId);
    return unchanged.has(contextId);
  };
  const sharedTraces = readers.readsAlone === true ? undefined : sharedTracesOf(port, detail);
  const reads = port.reads(name, { ...options, progress, isUnchanged, sharedTraces });
  try {
    await reads.holdKept();
    unchanged = await port.unchangedAmong(progress.lastEntriesOfTraces);
    const read = await readConversation(reads, id, port.options);
    loan.keep(
      readers,
      read === undefined ? "part" : isShown === true ? "shown" : isRecent(read) ? "recent" : "conversation",
    );
    const conversation =
      read && detail === "brief" ? { ...read, caveats: [...read.caveats, comparedByEnds] } : read;
    const mayGoOn =
      read?.isLinear === true && detail === "whole" && (loan.isKnown || isRecent(read, runningMs));
    const ends = mayGoOn ? new Map(progress.ends) : undefined;
    return { conversation, reads, detail, traces: progress.told?.traces, kept: { ...progress.kept }, ends };
  } catch (error) {
    // A refusal or the end of the call comes between two entries, and leaves the readers fit for the next borrower.
    if (!progress.isResumable || !(error instanceof LedgerError || port.hasEnded)) progress.discard();
    throw error;
  } finally {
    if (port.hasSkippedEntries) progress.isResumable = false;
  }
}

/** By the messages' own times, which an import keeps. */
function isRecent({ messages }: Conversation, ageMsMax: number = recentMs): boolean {
  return Math.abs(Date.now() - Number((messages.at(-1)?.timeNs ?? 0n) / 1_000_000n)) < ageMsMax;
}

export function isTooLarge(error: unknown): boolean {
  return error instanceof LedgerError && error.facts.reason === "CONVERSATION_TOO_LARGE";
}
