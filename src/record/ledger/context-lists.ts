import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import type { ContextInfo, ContextPage, UncommittedTail } from "./ledger-api.ts";
import type { LedgerCore } from "./ledger-core.ts";
import { checkListRange } from "./request-checks.ts";
import { fromStoreError, rethrowForClient } from "./store-failure.ts";
import type { ListRange, Store, StoredContext } from "./store-port.ts";

type Listed = StoredContext & Pick<ContextInfo, "hiddenAt">;

/** Lists contexts in the byte order of their ids, each as far as its entries may be seen. Rejects with LedgerError. */
export async function listContexts(
  { store, clock, contexts: table }: Pick<LedgerCore, "store" | "clock" | "contexts">,
  range: ListRange,
): Promise<Omit<ContextPage, "contexts"> & { readonly contexts: readonly Listed[] }> {
  const limit = checkListRange(range);
  const contexts: Listed[] = [];
  const tails: UncommittedTail[] = [];
  try {
    for (let { startAfter } = range, size = limit + 1; ; size = limits.listContextsMax) {
      const stored = await store.list({ prefix: range.prefix, startAfter, limit: size });
      const visible = await table.visible(stored);
      tails.push(...tailsOf(stored, visible));
      contexts.push(...(await afterErasures(store, visible, range.withErased === true)));
      const more = contexts.length > limit;
      if (more || stored.length < size) {
        const next = contexts[limit]?.contextId;
        const onPage = tails.filter(
          ({ contextId }) => next === undefined || compareCodePoints(contextId, next) < 0,
        );
        return { contexts: contexts.slice(0, limit), more, ...(onPage.length > 0 && { tails: onPage }) };
      }
      startAfter = stored.at(-1)?.contextId ?? startAfter;
      await clock.yield();
    }
  } catch (error) {
    throw fromStoreError(error);
  }
}

export function tailsOf(
  stored: readonly StoredContext[],
  visible: readonly StoredContext[],
): UncommittedTail[] {
  if (visible === stored) return [];
  const committed = new Map(visible.map(({ contextId, head }) => [contextId, head.latest]));
  return stored.flatMap(({ contextId, head }) =>
    head.latest > (committed.get(contextId) ?? 0) ? [{ contextId, stored: head.latest }] : [],
  );
}

/** Returns contexts with the bytes that they still have; those that were erased as a whole only if `withErased`. Rejects with LedgerError. */
export async function afterErasures(
  store: Store,
  contexts: readonly StoredContext[],
  withErased: boolean,
): Promise<readonly Listed[]> {
  const erased = await store.erased(contexts.map(({ head }) => head.log)).catch(rethrowForClient);
  if (erased.size === 0) return contexts;
  return contexts.flatMap(({ contextId, head }) => {
    const { bytes = 0, hiddenAt = 0 } = erased.get(head.log) ?? {};
    if (hiddenAt >= head.latest && !withErased) return [];
    return {
      contextId,
      head: { ...head, bytes: Math.max(0, head.bytes - bytes) },
      ...(hiddenAt > 0 && { hiddenAt }),
    };
  });
}
