/**
 * Reads a conversation of any size for its steps and the beginnings of its texts. It is read whole if it is small, and otherwise
 * again with less of each message, until it fits.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import { shares } from "../core/memory-shares.ts";
import { briefAbridgers, losslessAbridgers } from "./abridgement.ts";
import type { Caveat } from "./caveat.ts";
import type { Conversation } from "./conversation.ts";
import type { LedgerPort } from "./ledger-port.ts";
import type { ContextReads } from "./read-context.ts";
import { readConversation } from "./read-conversation.ts";
import { OutdatedProgress, ReadProgress } from "./read-progress.ts";

export type Detail = "whole" | "lossless" | "brief";

/** The state from which a later reading of the same conversation can go on. */
export interface LeanProgress {
  readonly detail: Detail;
  readonly progress: ReadProgress;
}

export interface LeanReading extends LeanProgress {
  /** Undefined unless the context is the main one of a conversation. It is only the beginning if `reads.isCut`. */
  readonly conversation: Conversation | undefined;
  readonly reads: ContextReads;
}

const abridgersOf = { whole: () => undefined, lossless: losslessAbridgers, brief: briefAbridgers };
/** The memory for the objects and the step of an entry or a message. It only raises the number of entries that any server reads. */
const entryBytesMin = 256;

const comparedByEnds: Caveat = {
  kind: "cut",
  text: "it is so large that edits and quotations were found only by the ends of long texts: give the server more memory",
  affectsSums: true,
};

export function startWith(detail: Detail): LeanProgress {
  return { detail, progress: new ReadProgress(abridgersOf[detail]()) };
}

/** With `cutsAtLimit`, a conversation of too many messages is cut. Otherwise CONVERSATION_TOO_LARGE is thrown. */
export async function readLean(
  port: LedgerPort,
  id: string,
  {
    from = startWith("whole"),
    cutsAtLimit = false,
  }: { from?: LeanProgress | undefined; cutsAtLimit?: boolean } = {},
): Promise<LeanReading> {
  for (;;) {
    try {
      return await readFrom(port, id, from, cutsAtLimit);
    } catch (error) {
      from.progress.discard();
      if (error instanceof OutdatedProgress) from = startWith("whole");
      else if (!isTooLarge(error) || from.detail === "brief") throw error;
      else from = startWith(from.detail === "whole" ? "lossless" : "brief");
      if (!port.hasTurn) port.release();
    }
  }
}

async function readFrom(
  port: LedgerPort,
  id: string,
  { detail, progress }: LeanProgress,
  cutsAtLimit: boolean,
): Promise<LeanReading> {
  const reads = port.reads(id, {
    progress,
    bytes: detail === "whole" ? Math.min(shares.smallReadBytes, port.options.bytes) : port.options.bytes,
    entries: Math.max(port.options.entries, Math.floor(port.options.bytes / entryBytesMin)),
    cutsAtLimit: cutsAtLimit && detail === "brief",
  });
  await port.options.hold(progress.kept.bytes);
  const read = await readConversation(reads, id, port.options);
  const conversation =
    read && detail === "brief" ? { ...read, caveats: [...read.caveats, comparedByEnds] } : read;
  return { conversation, reads, detail, progress };
}

function isTooLarge(error: unknown): boolean {
  return error instanceof LedgerError && error.facts.reason === "CONVERSATION_TOO_LARGE";
}
