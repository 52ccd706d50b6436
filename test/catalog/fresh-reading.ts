/**
 * The rows of a ledger from its catalog, and from its entries alone.
 *
 * @module
 */

import type { CatalogView, ViewQuery, ViewRequest } from "../../src/indexes/catalog/catalog-port.ts";
import { decodeLine, encodeLine } from "../../src/indexes/catalog/line.ts";
import { LiveOverlaps } from "../../src/indexes/catalog/live-overlaps.ts";
import { readRow } from "../../src/indexes/catalog/read-row.ts";
import { chatNameOf, relativesAmong } from "../../src/indexes/catalog/relatives.ts";
import { copyOf, decodeBody, encodeBody } from "../../src/indexes/catalog/row-body.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import { reservedMetadataPrefix } from "../../src/core/entry.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { appendBatch } from "../support/ledger-world.ts";
import type { CatalogCall } from "./catalog-world.ts";

export const wholeLedger: ViewRequest = { prefix: "", by: "main", waitMs: 60_000 };

export async function appendEntries(
  ledger: Ledger,
  contextId: string,
  entries: readonly Entry[],
): Promise<void> {
  const kept = entries.filter(({ erased }) => erased === undefined);
  const inputs = kept.map(({ key, payload, metadata }) => {
    const own = Object.entries(metadata).filter(([name]) => !name.startsWith(reservedMetadataPrefix));
    return { key, payload, metadata: own };
  });
  if (inputs.length > 0) await appendBatch(ledger, contextId, inputs);
}

export async function viewOf(call: CatalogCall, request: Partial<ViewRequest> = {}): Promise<CatalogView> {
  const view = await call.catalog.view(call, { ...wholeLedger, ...request });
  if (view?.kind !== "view") throw new Error(`the catalog has answered ${JSON.stringify(view)}`);
  return view;
}

export async function rowsIn(view: CatalogView, query: Partial<ViewQuery> = {}): Promise<ListedRow[]> {
  const { rows } = await view.listedRows({ order: "id", limit: 1000, ...query });
  return rows.map(({ row }) => asStored(row));
}

export async function freshRows(call: CatalogCall): Promise<ListedRow[]> {
  const rows: ListedRow[] = [];
  const overlaps = new LiveOverlaps({ ...call, readers: undefined });
  for (const { contextId } of (await call.ledger.list({ prefix: "", startAfter: "", limit: 1000 }))
    .contexts) {
    const { row } = await readRow({ ...call, readers: undefined }, contextId);
    if (row.kind === "conversation") rows.push(await overlaps.add(row));
  }
  const namesakes = Map.groupBy(rows, ({ id }) => chatNameOf(id)).values();
  const relatives = new Map(namesakes.flatMap((group) => relativesAmong(group)));
  return rows.map((row) => asStored({ ...row, ...relatives.get(row.id) }));
}

function asStored(row: ListedRow): ListedRow {
  // A reading tells this beside its row.
  const body = encodeBody({ ...copyOf(row), ownsMembers: undefined });
  return { ...copyOf(decodeBody(row.id, body)), line: decodeLine(row.id, encodeLine(row.line)) };
}
