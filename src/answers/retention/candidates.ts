/**
 * Finds the conversations that may have expired: in the catalog, or in the entries while that cannot answer, as on a full disk.
 *
 * @module
 */

import type { CallerCatalog, CatalogView, ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import { readRow } from "../../indexes/catalog/read-row.ts";
import type { ListedRow } from "../../readers/rows/row.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import { toleranceNs } from "../../record/erasure/future-times.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { LedgerPort, type ReadingCall } from "../../readers/ledger-port.ts";
import { contextActivity } from "./activity.ts";

interface RowSearch {
  readonly call: ReadingCall & { readonly ledger: LedgerApi };
  readonly catalog: CallerCatalog | undefined;
  readonly prefix: string;
  readonly isWanted: (id: string) => boolean;
  readonly giveWay: () => Promise<void>;
}

export interface CandidateSearch extends RowSearch {
  /** A candidate may have had no message since this time. */
  readonly idleSinceMs: number;
  readonly clock: Pick<Clock, "nowNs">;
  /** Is told of the catalog's conversations whose last change is dated in the future. */
  readonly onFuture: (id: string) => void;
}

const pageRows = 64;
const catalogWaitMs = 500;

/** Throws LedgerError. */
export async function* candidates(search: CandidateSearch): AsyncGenerator<ListedRow, void> {
  const view = await currentView(search);
  if (view === undefined) return yield* candidatesInEntries(search);
  const sinceMs = BigInt(search.idleSinceMs);
  const sinceNs = sinceMs * 1_000_000n;
  yield* rowsOf(search, view, { order: "updatedAtNs", after: { rank: sinceNs, id: "" } });
  // The last change of a row may be an erasure record: that of a neighbour in a trace, or of an interrupted round.
  const changedLater = {
    order: "lastMs",
    after: { rank: sinceMs, id: "" },
    updatedSinceNs: sinceNs,
  } as const;
  for await (const row of rowsOf(search, view, changedLater))
    if (row.line.summary.erasedEntries > 0 || row.line.summary.updatedAtNs < sinceNs) yield row;
  const updatedSinceNs = search.clock.nowNs() + toleranceNs;
  for await (const { id } of rowsOf(search, view, { order: "updatedAtNs", updatedSinceNs }))
    search.onFuture(id);
}

/** Yields the conversations that have changed since a time. Returns false if the catalog cannot answer. Throws LedgerError. */
export async function* changedRows(
  search: RowSearch,
  updatedSinceNs: bigint,
): AsyncGenerator<ListedRow, boolean> {
  const view = await currentView(search);
  if (view !== undefined) yield* rowsOf(search, view, { order: "updatedAtNs", updatedSinceNs });
  return view !== undefined;
}

async function currentView({ call, catalog, prefix, giveWay }: RowSearch): Promise<CatalogView | undefined> {
  for (let waitToken: string | undefined; ; await giveWay()) {
    const view = await catalog?.view(call, { prefix, by: "main", waitMs: catalogWaitMs, waitToken });
    if (view?.kind !== "backlog") return view;
    waitToken = view.waitToken;
  }
}

async function* rowsOf(
  { isWanted, giveWay }: RowSearch,
  view: CatalogView,
  query: Omit<ViewQuery, "limit">,
): AsyncGenerator<ListedRow, void> {
  let { after } = query;
  do {
    const page = await view.listedRows({ ...query, after, limit: pageRows });
    for (const { row } of page.rows) if (isWanted(row.id)) yield row;
    after = page.next;
    await giveWay();
  } while (after !== undefined);
}

async function* candidatesInEntries(search: CandidateSearch): AsyncGenerator<ListedRow, void> {
  const { call, prefix, isWanted, idleSinceMs, giveWay } = search;
  using port = new LedgerPort(call);
  for await (const id of port.contexts(prefix)) {
    if (isOwnContext(id) || !isWanted(id)) continue;
    await giveWay();
    // The row of a damaged context has a gap.
    const activity = await contextActivity(call.ledger, id).catch(() => undefined);
    if (activity !== undefined && (activity.isErased || activity.lastAtNs / 1_000_000n > idleSinceMs))
      continue;
    const { row } = await readRow(call, id);
    if (row.kind === "conversation") yield row;
  }
}
