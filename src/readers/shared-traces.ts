/**
 * Reads a trace of many conversations once for all of them. It has kept readers of its own, so rights, erasures and memory are as for
 * those of a conversation. They are borrowed only to read new entries.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import { abridgersOf } from "./abridgement.ts";
import { type Detail, type Readers, sharedIdOf } from "./kept-readers.ts";
import type { LedgerPort } from "./ledger-port.ts";
import { sampleOf } from "./members.ts";
import {
  type CountKept,
  OutdatedProgress,
  ReadProgress,
  type SharedTrace,
  type SharedTraces,
} from "./read-progress.ts";

/** Returns undefined for a call that keeps no readers. */
export function sharedTracesOf(port: LedgerPort, detail: Detail): SharedTraces | undefined {
  const readers = port.traceReaders;
  if (readers === undefined) return undefined;
  return {
    has: (contextId) => readers.has(sharedIdOf(contextId, detail)),
    async read(contextId, count) {
      const unchanged = await port.sharedTrace(contextId, detail);
      if (unchanged === undefined) return await readNewEntries(port, contextId, detail, count);
      await count(unchanged.kept);
      return unchanged;
    },
  };
}

async function readNewEntries(
  port: LedgerPort,
  contextId: string,
  detail: Detail,
  count: CountKept,
): Promise<SharedTrace> {
  // Not even the size of the trace may have an effect on a caller who may not read it.
  await sampleOf(port, contextId);
  using loan = await port.borrow(sharedIdOf(contextId, detail), port.traceReaders);
  const newReaders = (): Readers => ({ detail, progress: new ReadProgress(abridgersOf[detail]()) });
  for (let readers = loan.readers ?? newReaders(); ; readers = newReaders()) {
    const { progress } = readers;
    // Readers that have stopped at the limit of one conversation tell the next at once that the trace is too large.
    loan.keep(readers, "shared");
    const reads = port.reads(contextId, {
      progress,
      entries: Infinity,
      bytes: Infinity,
      hold: () => count(progress.kept),
    });
    try {
      await reads.holdKept();
      await reads.trace(contextId);
      const shared = progress.asSharedTrace(contextId);
      if (shared === undefined) throw new OutdatedProgress();
      return shared;
    } catch (error) {
      if (!(error instanceof LedgerError || port.hasEnded)) progress.discard();
      if (!(error instanceof OutdatedProgress) || readers !== loan.readers) throw error;
    } finally {
      if (port.hasSkippedEntries) progress.isResumable = false;
    }
  }
}
