/**
 * What the erasure records and tombstones of a trace tell. Unlike markers, they never expire.
 *
 * @module
 */

import { idempotentId } from "../../../core/entry-id.ts";
import {
  entryOf,
  erasedId,
  erasureIn,
  erasureKey,
  isRequested,
  type RecordedErasure,
} from "../../../core/erasure.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { utf8Length } from "../../../core/utf8.ts";
import { servicesUnder } from "../../../readers/trace-services.ts";
import type { GetRequest, LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { sha256Hasher as hasher } from "../../../system/sha256.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";
import { pagesOf, type Reading } from "./pages.ts";

/** Returns the records of erasures on request, and the size of the context when they were read. */
export async function erasuresIn(
  ledger: Reading,
  contextId: string,
  range: Partial<GetRequest> = {},
): Promise<{ records: RecordedErasure[]; size: number }> {
  const pages = await Array.fromAsync(
    pagesOf(ledger, { contextId, key: erasureKey, isCheck: true, ...range }),
  );
  const records = pages.flatMap(({ entries }) => entries.flatMap((row) => erasureIn(row) ?? []));
  return { records: records.filter(isRequested), size: pages.at(-1)?.latestSequence ?? 0 };
}

/** Returns a test for the idempotency keys of the entries that were erased on request, whether they are tombstones yet or not. */
export async function erasedKeysOf(ledger: Reading, contextId: string): Promise<(key: string) => boolean> {
  const ids = new Set<string>();
  for (const { from, to } of (await erasuresIn(ledger, contextId)).records) {
    const range = { contextId, afterSequence: BigInt(from - 1), beforeSequence: BigInt(to + 1) };
    for await (const { entries } of pagesOf(ledger, { ...range, isCheck: true }))
      for (const { id = "", erased } of entries.flatMap((row) => entryOf(row) ?? []))
        ids.add(erased === undefined ? erasedId(id, hasher) : hex(erased.retryHash));
  }
  const known = new Map<string, boolean>();
  const isErased = (key: string): boolean => ids.has(erasedId(idempotentId(contextId, key, hasher), hasher));
  return (key) => ids.size > 0 && known.getOrInsertComputed(key, isErased);
}

/** Yields the contexts that the services below the prefix would have for the names of these conversations, and these themselves. */
export async function* inAllServices(
  ledger: Pick<LedgerApi, "list">,
  prefix: string,
  lists: readonly string[],
): AsyncGenerator<string, void> {
  const services = lists.length === 0 ? [] : [...(await servicesUnder(ledger, prefix))];
  const endings = new Set(lists.map((list) => list.slice(list.lastIndexOf("/"))));
  const ids = services.flatMap((service) => Array.from(endings, (ending) => service + ending));
  for (const id of new Set([...lists, ...ids])) {
    await nextTurn();
    if (utf8Length(id) <= limits.contextIdBytesMax) yield id;
  }
}
