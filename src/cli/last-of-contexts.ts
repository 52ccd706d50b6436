/**
 * Finds the newest entries of all contexts below a prefix together.
 *
 * @module
 */

import type { ConsumedEntry } from "../client/consume.ts";
import type { LedgerEntry } from "../client/entry.ts";
import type { LedgerClient } from "../client/ledger-client.ts";
import { limits } from "../core/limits.ts";
import { RowHeap } from "../core/row-heap.ts";
import type { ContextInfo } from "../gen/converge/ledger/v1/ledger_pb.ts";

interface Wanted {
  readonly prefix: string;
  readonly key: string;
  readonly limit: number;
  readonly signal: AbortSignal;
}

/** A context whose entries are read from its end, in pages that double. */
interface Source {
  readonly contextId: string;
  /** Read and not taken, the newest last. */
  entries: LedgerEntry[];
  pageEntries: number;
  /** Exclusive bound of the next page; undefined if there is none. */
  before: bigint | undefined;
}

const firstPageEntries = 4;
const pageEntriesMax = 1024;
/** Contexts whose first pages are read at the same time. */
const lanes = 16;

/** Returns the last entries by time, the newest last. It merges the contexts from their ends, so its cost is linear in `limit`. */
export async function findLastOfContexts(
  client: LedgerClient,
  { prefix, key, limit, signal }: Wanted,
): Promise<{ readonly last: ConsumedEntry[]; readonly hasContexts: boolean }> {
  const newest: ConsumedEntry[] = [];
  const sources: Source[] = [];
  const timeOf = (row: number | undefined): bigint => sources[row ?? -1]?.entries.at(-1)?.appendedAtNs ?? -1n;
  const heap = new RowHeap((a, b) => Number(timeOf(b) - timeOf(a)) || a - b);
  const readPage = async (source: Source): Promise<void> => {
    const { contextId, before } = source;
    if (before === undefined) return;
    const wanted = Math.min(source.pageEntries, limit - newest.length);
    const entries = await client.last(contextId, { key, before, limit: wanted, signal });
    source.entries = entries;
    source.pageEntries = Math.min(2 * wanted, pageEntriesMax);
    source.before = entries.length < wanted || entries[0]?.sequence === 1n ? undefined : entries[0]?.sequence;
  };
  const contexts = distinct(byLastChange(client, prefix, signal));
  let listed = await contexts.next();
  const hasContexts = listed.done !== true;
  while (newest.length < limit) {
    const row = heap.peek();
    if (listed.done !== true && listed.value.lastAppendedAtNs > timeOf(row)) {
      const first = sources.length;
      for (
        const end = first + Math.min(lanes, limit - newest.length);
        listed.done !== true && sources.length < end;
      ) {
        sources.push({
          contextId: listed.value.contextId,
          entries: [],
          pageEntries: firstPageEntries,
          before: 0n,
        });
        listed = await contexts.next();
      }
      await Promise.all(sources.slice(first).map(readPage));
      for (let added = first; added < sources.length; added += 1) if (timeOf(added) >= 0n) heap.push(added);
      continue;
    }
    const source = sources[row ?? -1];
    if (row === undefined || source === undefined) break;
    heap.pop();
    for (const entry of source.entries.splice(-1)) newest.push({ contextId: source.contextId, entry });
    if (source.entries.length === 0 && newest.length < limit) await readPage(source);
    if (source.entries.length > 0) heap.push(row);
  }
  return { last: newest.reverse(), hasContexts };
}

/** A cluster may list a context twice. */
async function* distinct(contexts: AsyncIterable<ContextInfo>): AsyncGenerator<ContextInfo, void> {
  const seen = new Set<string>();
  for await (const context of contexts) {
    if (!seen.has(context.contextId)) yield context;
    seen.add(context.contextId);
  }
}

/** Yields the contexts by last change, the newest first. If a node does not answer, all are listed and sorted here. */
async function* byLastChange(
  client: LedgerClient,
  prefix: string,
  signal: AbortSignal,
): AsyncGenerator<ContextInfo, void> {
  let page = await client.listRecent({ prefix, signal });
  if (page.unanswered.length > 0) {
    const contexts = await Array.fromAsync(client.list({ prefix, signal }));
    return yield* contexts.sort((a, b) => Number(b.lastAppendedAtNs - a.lastAppendedAtNs));
  }
  yield* page.contexts;
  while (page.nextPageToken !== "") {
    page = await client.listRecent({
      prefix,
      signal,
      pageToken: page.nextPageToken,
      limit: limits.listContextsMax,
    });
    yield* page.contexts;
  }
}
