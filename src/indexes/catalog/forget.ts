/**
 * Takes erased contexts out of the catalog. Their rows keep only ids and a time, and are marked to be read again.
 *
 * @module
 */

import { isOutage } from "../derived/derived-index.ts";
import { NoRoomError } from "../../record/ledger/store-port.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CatalogWriter, Edit, Snapshot } from "./catalog-writer.ts";
import { withErasures } from "./manifest.ts";
import { emptyRow } from "./read-row.ts";
import { RowChanges } from "./row-changes.ts";
import type { ListedRow } from "../../readers/rows/row.ts";
import { findRows } from "./stored-rows.ts";

const contextsPerWrite = 64;

/** A catalog that cannot be changed is deleted. Rejects with StoreError. */
export async function forgetContexts(
  parts: CatalogParts,
  writer: CatalogWriter,
  contextIds: readonly string[],
): Promise<void> {
  try {
    for (let first = 0; first < contextIds.length; first += contextsPerWrite) {
      const ids = contextIds.slice(first, first + contextsPerWrite);
      if ((await writer.edit((now) => planErasure(parts, now, ids))) === undefined)
        return await writer.clear();
    }
  } catch (error) {
    if (isOutage(error) && !(error instanceof NoRoomError)) throw error;
    await writer.clear();
    parts.log.warn("the catalog is built again, because an erasure could not change it", { error });
  }
}

async function planErasure(parts: CatalogParts, now: Snapshot, ids: readonly string[]): Promise<Edit> {
  const { manifest, keys } = now;
  const version = now.version + 1;
  const erased = ids.map((id) => keys.context(id));
  const found = (
    await Promise.all([findRows(parts.store, { ids }), findRows(parts.store, { keys: erased })])
  ).flat();
  const changes = new RowChanges(parts, keys, found);
  for (const row of found) if (row.kind !== "part") changes.set(emptied(row));
  const stale = new Set([...ids, ...found.map(({ id }) => id)]);
  return {
    ...(await changes.edit()),
    manifest: withErasures(manifest, erased, version),
    marks: Array.from(stale, (id) => keys.mark(id, version, version)),
    isErasure: true,
  };
}

/** A question that has begun meets the row in its place, and reads what is left of the conversation. */
export function emptied({ id, members, probed, listed, line }: ListedRow): ListedRow {
  const row = emptyRow("emptied", id);
  row.line.summary.updatedAtNs = line.summary.updatedAtNs;
  return { ...row, members, probed, listed };
}
