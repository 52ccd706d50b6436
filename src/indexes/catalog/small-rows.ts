/**
 * Reads the rows of many small contexts in one task. Their entries travel with the task, which asks for nothing, waits for nobody and
 * keeps no readers. A context that needs more, or fails, is left for a task of its own.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { feedbackContextsOf } from "../../readers/feedback/contexts.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { type PackedContexts, packContexts, unpackContexts } from "../../readers/threads/messages.ts";
import { type ReadingTask, runTask } from "../../readers/threads/reading-task.ts";
import { answerFrom } from "../../record/ledger/context-set.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { readRowHere, type RowReading } from "./read-row.ts";

/** All entries of each context, by its id. */
export type WholeContexts = ReadonlyMap<string, readonly StoredEntry[]>;

export interface SmallContext {
  readonly id: string;
  /** Itself and its feedback. */
  readonly contexts: WholeContexts;
}

interface SmallRowsInput {
  readonly ids: readonly string[];
  readonly contexts: PackedContexts;
}

/** Above this, kept readers save more than a shared task. */
export const smallContextMax = { entries: 64, bytes: 64 * 1024 } as const;

export const smallRowsTask: ReadingTask<SmallRowsInput, Promise<RowReading[]>> = {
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
  const contexts = new Map<string, readonly StoredEntry[]>();
  for (const contextId of [id, ...feedbackContextsOf(id, false, [])]) {
    await call.pause();
    const request = { ...getDefaults, contextId, limit, maxBytes, isCheck: true, holder };
    const { entries, latestSequence } = await ledger.get(request, signal);
    // A page has its first entry at any size.
    if (entries.length < latestSequence || (entries[0]?.wire.length ?? 0) > maxBytes) return undefined;
    contexts.set(contextId, entries);
  }
  return { id, contexts };
}

/** Returns the readings that needed no further contexts. The id of the first selects the thread. */
export function readSmallRows(call: ReadingCall, small: readonly SmallContext[]): Promise<RowReading[]> {
  const ids = small.map(({ id }) => id);
  const contexts = packContexts(new Map(small.flatMap((each) => [...each.contexts])));
  return runTask(smallRowsTask, call, ids[0] ?? "", { ids, contexts });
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
