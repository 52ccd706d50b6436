/**
 * Confirms that contexts still end where their kept readers do, without reading their entries.
 *
 * @module
 */

import { encodeResumeToken, resumeTokenBytes } from "../core/cursor.ts";
import { joinBytes } from "../core/join-bytes.ts";
import { getDefaults } from "../record/ledger/ledger-api.ts";
import { inLanes } from "../system/in-lanes.ts";
import type { ReadingCall } from "./ledger-port.ts";
import type { LastEntry } from "./read-progress.ts";

/** In columns, which pass quickly between threads. */
export interface ContextEnds {
  readonly contextIds: readonly string[];
  readonly sequences: readonly number[];
  readonly resumeTokens: Uint8Array;
}

/** PostgreSQL answers the look-ups of one moment in one statement. */
const lanes = 16;

export function endsOf(lastEntries: ReadonlyMap<string, LastEntry>): ContextEnds {
  const entries = [...lastEntries.values()];
  const tokens = entries.map(({ sequence, contentHash }) => encodeResumeToken(Number(sequence), contentHash));
  return {
    contextIds: [...lastEntries.keys()],
    sequences: entries.map(({ sequence }) => Number(sequence)),
    resumeTokens: joinBytes(tokens),
  };
}

/** Gives true only for a context that the caller may read, and whose last entry is the same. An erasure adds an entry. */
export function unchangedAmong(call: ReadingCall, ends: ContextEnds): Promise<boolean[]> {
  if (call.unchangedAmong !== undefined) return call.unchangedAmong(ends);
  const { ledger, holder, signal } = call;
  const noEntries = { ...getDefaults, beforeSequence: 1n, limit: 1, isCheck: true, holder };
  let hasFailed = false;
  return inLanes([...ends.contextIds.entries()], lanes, async ([at, contextId]) => {
    const paused = call.pause();
    if (paused !== undefined) await paused;
    if (hasFailed) return false;
    const resumeToken = ends.resumeTokens.subarray(at * resumeTokenBytes, (at + 1) * resumeTokenBytes);
    try {
      const { latestSequence } = await ledger.get({ ...noEntries, contextId, resumeToken }, signal);
      return latestSequence === ends.sequences[at];
    } catch {
      // The reading meets the failure too, if it needs the context. Further ones could each take long.
      hasFailed = true;
      return false;
    }
  });
}
