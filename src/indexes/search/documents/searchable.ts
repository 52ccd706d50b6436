import type { Entry } from "../../../core/entry.ts";
import { erasureKey } from "../../../core/erasure.ts";

/** False for tombstones and erasure records. */
export function isSearchable(entry: Entry): boolean {
  return entry.erased === undefined && entry.key !== erasureKey;
}
