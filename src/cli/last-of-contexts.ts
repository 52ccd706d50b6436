/**
 * Finds the newest entries of all contexts below a prefix together.
 *
 * @module
 */

import type { LedgerEntry } from "../client/entry.ts";
import { readFailure } from "../client/failure.ts";
import type { LedgerClient } from "../client/ledger-client.ts";
import type { ContextInfo } from "../gen/converge/ledger/v1/ledger_pb.ts";

export interface ContextEntry {
  readonly contextId: string;
  readonly entry: LedgerEntry;
}

interface Wanted {
  readonly prefix: string;
  readonly key: string;
  readonly limit: number;
  readonly signal: AbortSignal;
}

/** Returns the last entries by time, the newest last. Reads only contexts that may have one of them. */
export async function findLastOfContexts(
  client: LedgerClient,
  { prefix, key, limit, signal }: Wanted,
): Promise<{ readonly last: ContextEntry[]; readonly hasContexts: boolean }> {
  let newest: ContextEntry[] = [];
  let hasContexts = false;
  const isTooOld = (appendedAtNs: bigint): boolean => {
    const oldest = newest[limit - 1];
    return oldest !== undefined && appendedAtNs <= oldest.entry.appendedAtNs;
  };
  for await (const { contextId, lastAppendedAtNs } of byLastChange(client, prefix, signal)) {
    hasContexts = true;
    if (limit === 0 || isTooOld(lastAppendedAtNs)) break;
    // A cluster may list a context twice.
    if (newest.some((known) => known.contextId === contextId)) continue;
    const found: ContextEntry[] = [];
    for await (const entry of client.get(contextId, { key, limit, signal, newestFirst: true })) {
      if (isTooOld(entry.appendedAtNs)) break;
      found.push({ contextId, entry });
    }
    newest = [...newest, ...found]
      .sort((a, b) => Number(b.entry.appendedAtNs - a.entry.appendedAtNs))
      .slice(0, limit);
  }
  return { last: newest.toReversed(), hasContexts };
}

/** Yields the contexts by last change, the newest first. Where an older server or node cannot list so, all are listed and sorted here. */
async function* byLastChange(
  client: LedgerClient,
  prefix: string,
  signal: AbortSignal,
): AsyncGenerator<ContextInfo, void> {
  let page = await client.listRecent({ prefix, signal }).catch((error: unknown) => {
    if (readFailure(error).code !== "UNIMPLEMENTED") throw error;
  });
  if (page === undefined || page.unanswered.length > 0) {
    const contexts = await Array.fromAsync(client.list({ prefix, signal }));
    return yield* contexts.sort((a, b) => Number(b.lastAppendedAtNs - a.lastAppendedAtNs));
  }
  yield* page.contexts;
  while (page.nextPageToken !== "") {
    page = await client.listRecent({ prefix, signal, pageToken: page.nextPageToken });
    yield* page.contexts;
  }
}
