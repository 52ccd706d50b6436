/**
 * Reads the rows of many small contexts in one task. Their entries travel with the task, which asks for nothing, waits for nobody and
 * keeps no readers. A context that needs more, or fails, is left for a task of its own.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { packContexts, unpackContexts } from "../../readers/threads/messages.ts";
import { type ReadingTask, runTask } from "../../readers/threads/reading-task.ts";
import { answerFrom } from "../../record/ledger/context-set.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { readRowHere, type RowReading } from "./read-row.ts";
import { smallContextMax, type SmallContexts, withFeedback } from "./stored-small-contexts.ts";

/** All entries of each context, by its id. */
export type WholeContexts = ReadonlyMap<string, readonly StoredEntry[]>;

export interface SmallContext {
  readonly id: string;
  /** Itself and its feedback. */
  readonly contexts: WholeContexts;
}

export const smallRowsTask: ReadingTask<SmallContexts, Promise<RowReading[]>> = {
  name: "small rows",
  async run(call, { ids, contexts }) {
    const given = callWithin(call, unpackContexts(contexts));
    const readings: RowReading[] = [];
    for (const id of ids) {
      given.lacksReads = false;
      const reading = await readRowHere(given.call, id).catch(() => undefined);
      call.signal?.throwIfAborted();
      if (reading !== undefined && !given.lacksReads) readings.push(reading);
    }
    return readings;
  },
};

/** Returns undefined if the context or its feedback is not small, or has damage. Rejects with LedgerError. */
export async function fetchSmall(call: ReadingCall, id: string): Promise<SmallContext | undefined> {
  const { ledger, holder, signal } = call;
  const { entries: limit, bytes: maxBytes } = smallContextMax;
  const contexts = await withFeedback(id, async (contextId) => {
    await call.pause();
    const request = { ...getDefaults, contextId, limit, maxBytes, isCheck: true, holder };
    const { entries, latestSequence } = await ledger.get(request, signal);
    // A page has its first entry at any size.
    return entries.length < latestSequence || (entries[0]?.wire.length ?? 0) > maxBytes ? undefined : entries;
  });
  return contexts && { id, contexts };
}

export function joinSmall(small: readonly SmallContext[]): SmallContexts {
  const ids = small.map(({ id }) => id);
  return { ids, contexts: packContexts(new Map(small.flatMap((each) => [...each.contexts]))) };
}

/** Returns the readings that needed no further contexts. The id of the first selects the thread. */
export function readSmallRows(call: ReadingCall, small: SmallContexts): Promise<RowReading[]> {
  return runTask(smallRowsTask, call, small.ids[0] ?? "", small);
}

/** Returns a call that has only these contexts. It notes each other read, because a reader may pass over the refusal. */
function callWithin(call: ReadingCall, contexts: WholeContexts): { call: ReadingCall; lacksReads: boolean } {
  const refusal = refused("SCAN_INCOMPLETE", "the conversation has further contexts");
  const refuse = (): Promise<never> => {
    given.lacksReads = true;
    return Promise.reject(refusal);
  };
  const ledger: ReadingCall["ledger"] = {
    get(request) {
      const entries = contexts.get(request.contextId);
      // The last page needs no resume token.
      const page = entries && answerFrom(entries, { ...request, isCheck: entries.length < request.limit });
      return page === undefined ? refuse() : Promise.resolve(page);
    },
    list: refuse,
  };
  const alone = { ledger, attributeNames: { load: refuse }, readers: undefined, isAlwaysSmall: true };
  const given = { call: { ...call, ...alone }, lacksReads: false };
  return given;
}
