/**
 * Reads small contexts straight from a store, so that the catalog's job need not fetch them on the main thread.
 *
 * @module
 */

import { feedbackContextsOf } from "../../readers/feedback/contexts.ts";
import { type PackedContexts, packContexts } from "../../readers/threads/messages.ts";
import { isWholeRange } from "../../record/damage/verification-rows.ts";
import type { Store, StoredEntry } from "../../record/ledger/store-port.ts";

/** Above this, kept readers save more than a shared task. */
export const smallContextMax = { entries: 64, bytes: 64 * 1024 } as const;

export interface SmallContexts {
  readonly ids: readonly string[];
  /** All entries of these, and of their feedback. */
  readonly contexts: PackedContexts;
}

/** Runs {@link readSmallContexts} on another thread. Resolves with undefined if the caller must ask the ledger. */
export interface SmallReader {
  smallContexts(ids: readonly string[]): Promise<SmallContexts | undefined>;
}

type Source = Pick<Store, "head" | "read" | "damaged">;

/** Returns those of the contexts that are small and whole; undefined if the store has damage. Rejects with StoreError. */
export async function readSmallContexts(
  store: Source,
  ids: readonly string[],
): Promise<SmallContexts | undefined> {
  if ((await store.damaged(1)).length > 0) return undefined;
  const small: string[] = [];
  const all = new Map<string, readonly StoredEntry[]>();
  for (const id of ids) {
    const contexts = await withFeedback(id, (contextId) => entriesIfSmall(store, contextId));
    if (contexts === undefined) continue;
    small.push(id);
    for (const [contextId, entries] of contexts) all.set(contextId, entries);
  }
  return { ids: small, contexts: packContexts(all) };
}

/** Returns the entries of a context and of its feedback, unless `read` gives undefined for one. */
export async function withFeedback(
  id: string,
  read: (contextId: string) => Promise<readonly StoredEntry[] | undefined>,
): Promise<Map<string, readonly StoredEntry[]> | undefined> {
  const contexts = new Map<string, readonly StoredEntry[]>();
  for (const contextId of [id, ...feedbackContextsOf(id, false, [])]) {
    const entries = await read(contextId);
    if (entries === undefined) return undefined;
    contexts.set(contextId, entries);
  }
  return contexts;
}

async function entriesIfSmall(store: Source, contextId: string): Promise<StoredEntry[] | undefined> {
  const head = await store.head(contextId);
  if (head === undefined) return [];
  const { log, latest, bytes } = head;
  const { entries: entriesMax, bytes: bytesMax } = smallContextMax;
  if (latest > entriesMax || bytes > bytesMax) return undefined;
  const entries = await store.read({ log, after: 0, through: latest, entriesMax, bytesMax });
  return isWholeRange(entries, 0, latest) ? entries : undefined;
}
