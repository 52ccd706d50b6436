/**
 * Tells background work which contexts have changed since its last round, so that it need not list all of them.
 *
 * @module
 */

import type { Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import type { Clock } from "../../core/ports.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import type { ContextTable } from "./context-state.ts";
import type { ChangedRange, ChangeReport } from "./ledger-api.ts";
import { fromStoreError } from "./store-failure.ts";
import { isBadPage, type Store } from "./store-port.ts";

export interface ChangeParts {
  readonly store: Store;
  readonly clock: Pick<Clock, "yield">;
  readonly hasher: Pick<Hasher, "sha256">;
}

export interface ChangedIds {
  /** The `since` of the next call. */
  readonly mark: string;
  /** Undefined if any context may have changed: there are more than the limit, or `since` is not of this store's history. */
  readonly contextIds: ReadonlySet<string> | undefined;
}

const pageChanges = 1000;

/** Reads the commit order of one store. Where that is damaged, any context may have changed. Rejects with StoreError. */
export async function changedIds(parts: ChangeParts, range: ChangedRange): Promise<ChangedIds> {
  const { store, clock } = parts;
  const { prefix, since, limit } = range;
  try {
    const { id, end } = await store.order();
    const mark = await markAt(parts, id, end);
    const contextIds = new Set<string>();
    if (since === mark) return { mark, contextIds };
    let after = Number.parseInt(since);
    const isKnown = after >= 0 && after < end && since === (await markAt(parts, id, after));
    if (!isKnown) return { mark, contextIds: undefined };
    for (; after < end; await clock.yield()) {
      const page = await store.changes({ after, prefix, limit: pageChanges });
      for (const { contextId } of page.changes) contextIds.add(contextId);
      // The order shrinks only if a database has lost commits.
      if (contextIds.size > limit || page.end < end) return { mark, contextIds: undefined };
      after = page.searched;
    }
    return { mark, contextIds };
  } catch (error) {
    if (!isBadPage(error)) throw error;
    return { mark: "", contextIds: undefined };
  }
}

/** A store that went back to an earlier state keeps the id of its order, so a mark also names the entry at its position. */
async function markAt(
  { store, hasher }: ChangeParts,
  orderId: Uint8Array,
  position: number,
): Promise<string> {
  const range = { after: position - 1, prefix: "", limit: 1 };
  const [change] = position === 0 ? [] : (await store.changes(range)).changes;
  const entry = change && `${change.through - (change.position - position)} ${change.contextId}`;
  return `${position}-${hex(hasher.sha256(encodeUtf8(`${hex(orderId)} ${entry ?? ""}`)).subarray(0, 8))}`;
}

/** As `ChangeFeed.changedContexts`, for one store. */
export async function reportChanges(
  parts: ChangeParts & { readonly contexts: Pick<ContextTable, "peek"> },
  range: ChangedRange,
): Promise<ChangeReport> {
  try {
    const { mark, contextIds } = await changedIds(parts, range);
    const pending = await parts.store.pendingErasures({ log: 0, sequence: 0 }, range.limit + 1);
    if (pending.length > range.limit) return { mark: "", changed: undefined, unsettled: [] };
    const changed = contextIds && [...contextIds];
    const uncommitted = (changed ?? []).filter((contextId) => {
      const state = parts.contexts.peek(contextId);
      return (state?.local?.latest ?? 0) > (state?.head?.latest ?? 0);
    });
    const erasing = pending.map(({ contextId }) => contextId).filter((id) => id.startsWith(range.prefix));
    return { mark, changed, unsettled: [...uncommitted, ...erasing] };
  } catch (error) {
    throw fromStoreError(error);
  }
}
