/**
 * Finds the entries of checkpoints. LangGraph orders them by id, which is nearly the order in which they arrive: writers race, and
 * a copied history may come in any order. So one that arrives after a greater id names that id in its metadata `newest`.
 *
 * @module
 */

import type { LedgerEntry, NewValue } from "../../client/index.ts";
import { userMetadata } from "../user.ts";
import { checkpointKey, checkpointKeyPrefix, keyOf, type Namespace, type Thread } from "./layout.ts";

/** How many checkpoints may overtake one whose writer has not seen them. */
export const window = 8;
const pageEntriesMax = 1024;

export function idOfEntry({ metadata }: Pick<LedgerEntry, "metadata">): string {
  return metadata["id"] ?? "";
}

/** The entry by which a checkpoint is found from its id. It goes before the checkpoint, and names its user. */
export async function idEntry(namespace: Namespace, id: string, user: string | undefined): Promise<NewValue> {
  return { key: await keyOf("id", namespace, id), payload: {}, metadata: userMetadata(user) };
}

export async function findCheckpoint(namespace: Namespace, id: string): Promise<LedgerEntry | undefined> {
  const { ledger, contextId } = namespace;
  const marks = ledger.get(contextId, { key: await keyOf("id", namespace, id), newestFirst: true });
  for await (const { sequence } of marks) {
    // It is the next one, unless it was too large for one batch and another writer came in between.
    for (const limit of [1, pageEntriesMax])
      for await (const entry of ledger.get(contextId, {
        key: checkpointKey(namespace),
        after: sequence,
        limit,
      }))
        if (idOfEntry(entry) === id) return entry;
  }
  return undefined;
}

export async function isErased(
  { ledger, contextId }: Thread,
  { sequence }: Pick<LedgerEntry, "sequence">,
): Promise<boolean> {
  for await (const entry of ledger.get(contextId, { after: sequence - 1n, limit: 1 }))
    return entry.erased !== undefined;
  return false;
}

export async function newestCheckpoint(namespace: Namespace): Promise<LedgerEntry | undefined> {
  return await newestAmong(namespace, await lastCheckpoints(namespace));
}

/** One of these is the newest before a sequence, or names it. */
export function lastCheckpoints(namespace: Namespace, before = 0n): Promise<LedgerEntry[]> {
  return namespace.ledger.last(namespace.contextId, { key: checkpointKey(namespace), before, limit: window });
}

/** Tells if a checkpoint continues none of the other last ones. */
export function isDetached({ metadata }: LedgerEntry, last: readonly LedgerEntry[]): boolean {
  const parentId = metadata["parent"];
  return last.length > 1 && parentId !== undefined && last.every((entry) => idOfEntry(entry) !== parentId);
}

export async function newestAmong(
  namespace: Namespace,
  last: readonly LedgerEntry[],
): Promise<LedgerEntry | undefined> {
  const id = greatestId(last);
  if (id === "") return undefined;
  return (
    last.findLast((entry) => idOfEntry(entry) === id) ??
    (await findCheckpoint(namespace, id)) ??
    // The one that they name is erased.
    last.toSorted(byId).at(-1)
  );
}

/** Yields the checkpoints of a namespace, the greatest id first, and reads little more than it has yielded. */
export async function* checkpointsOf(namespace: Namespace): AsyncGenerator<LedgerEntry, void> {
  const seen = new Set<string>();
  const waiting: LedgerEntry[] = [];
  let before = 0n;
  for (let limit = 2 * window; ; limit = Math.min(4 * limit, pageEntriesMax)) {
    const page = await namespace.ledger.last(namespace.contextId, {
      key: checkpointKey(namespace),
      before,
      limit,
    });
    for (const entry of page.toReversed()) {
      if (!seen.has(idOfEntry(entry))) waiting.push(entry);
      seen.add(idOfEntry(entry));
    }
    waiting.sort(byId);
    const isLast = page.length < limit;
    const unreadMax = isLast ? "" : greatestId(page.slice(0, window));
    yield* waiting.splice(waiting.findLastIndex((entry) => idOfEntry(entry) < unreadMax) + 1).toReversed();
    if (isLast) return;
    before = page[0]?.sequence ?? 0n;
  }
}

/** Returns the checkpoints of all namespaces, the greatest id first. Reads the whole thread. */
export async function allCheckpointsOf({ ledger, contextId }: Thread): Promise<LedgerEntry[]> {
  const found = new Map<string, LedgerEntry>();
  for await (const entry of ledger.get(contextId)) {
    // A payload is a view of its page, which has the values too.
    if (entry.key.startsWith(checkpointKeyPrefix))
      found.set(`${entry.key} ${idOfEntry(entry)}`, Object.assign(entry, copiedBytes(entry)));
  }
  return [...found.values()].toSorted(byId).toReversed();
}

function copiedBytes({ payload, contentHash }: LedgerEntry): Partial<LedgerEntry> {
  return { payload: Uint8Array.from(payload), contentHash: Uint8Array.from(contentHash) };
}

export function greatestId(entries: readonly Pick<LedgerEntry, "metadata">[]): string {
  const ids = entries.map((entry) => entry.metadata["newest"] ?? idOfEntry(entry));
  return ids.toSorted().at(-1) ?? "";
}

function byId(a: LedgerEntry, b: LedgerEntry): number {
  return Number(idOfEntry(a) > idOfEntry(b)) - Number(idOfEntry(a) < idOfEntry(b));
}
