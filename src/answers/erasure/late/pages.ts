/**
 * Reads with the server's rights, and leaves out damaged entries: they must neither hide a marker nor cost a trace its new records.
 *
 * @module
 */

import { entryOf } from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { entryMessageOf } from "../../../readers/ledger-port.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";

export type Reading = Pick<LedgerApi, "get">;

/** Where a read continues. */
export type Position = Partial<Pick<GetRequest, "resumeToken" | "afterSequence">>;

type Range = Partial<GetRequest> & { readonly contextId: string };
type Page = Pick<GetResult, "entries" | "latestSequence"> & { readonly next: Position };

/** A check ends at damage that it cannot pass. Throws LedgerError. */
export async function* pagesOf(ledger: Reading, range: Range): AsyncGenerator<Page, void> {
  for (let request = { ...getDefaults, maxBytes: limits.readPageBytes, ...range }; ; await nextTurn()) {
    let page: Page;
    let hasMore = true;
    try {
      const { entries, more, resumeToken, latestSequence } = await ledger.get(request);
      // A check gets no token.
      const afterSequence = BigInt(entries.at(-1)?.sequence ?? 0);
      page = { entries, latestSequence, next: range.isCheck ? { afterSequence } : { resumeToken } };
      hasMore = entries.length > 0 && (more || entries.length === request.limit);
    } catch (error) {
      const afterSequence = BigInt(isDamage(error) ? (error.facts.sequence ?? 0) : 0);
      if (afterSequence <= request.afterSequence && range.isCheck && isDamage(error)) return;
      if (afterSequence <= request.afterSequence) throw error;
      const next = { resumeToken: getDefaults.resumeToken, afterSequence };
      page = { entries: [], latestSequence: 0, next };
    }
    yield page;
    if (!hasMore) return;
    request = { ...request, ...page.next };
  }
}

export async function* entriesOf(
  ledger: Reading,
  contextId: string,
  afterSequence = 0n,
): AsyncGenerator<Entry, void> {
  for await (const { entries } of pagesOf(ledger, { contextId, afterSequence, isCheck: true }))
    for (const row of entries) {
      const entry = entryOf(row);
      if (entry !== undefined) yield entryMessageOf(entry, row.contentHash);
    }
}

/** Returns the time of the first entry in the range, erased or not; 0 if there is none, or it cannot be read. */
export async function arrivalMsOf(ledger: Reading, range: Range): Promise<number> {
  try {
    const [row] = (await ledger.get({ ...getDefaults, ...range, limit: 1, isCheck: true })).entries;
    return Number((row && entryOf(row))?.appendedAtNs ?? 0n) / 1e6;
  } catch (error) {
    if (error instanceof LedgerError) return 0;
    throw error;
  }
}

export function isDamage(error: unknown): error is LedgerError {
  return error instanceof LedgerError && error.code === "DATA_LOSS";
}
