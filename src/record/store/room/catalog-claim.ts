import type { CatalogWrite } from "../catalog-store.ts";

/** With their share of the indexes, and of pages that are not full. */
const overheadBytes = { row: 4096, key: 32, mark: 256 };

/** Estimates how much a write of the catalog adds to the disk. */
export function catalogWriteBytes(write: CatalogWrite): number {
  const { manifest, rows = [], deleted = [], marks = [], staleKeys = [] } = write;
  let bytes = manifest.length;
  bytes += (rows.length + deleted.length) * overheadBytes.row;
  bytes += (marks.length + staleKeys.length) * overheadBytes.mark;
  for (const { body, line, keys } of rows)
    bytes += body.length + line.length + keys.length * overheadBytes.key;
  return bytes;
}
