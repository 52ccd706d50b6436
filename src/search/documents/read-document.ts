import type { Entry } from "../../core/entry.ts";
import { erasureKey } from "../../core/erasure.ts";
import type { EntryDocument } from "./document.ts";
import { indexedFieldsOf } from "./fields.ts";
import { entryTextOf, labelledText } from "./passages.ts";

/** False for tombstones and erasure records. */
export function isSearchable(entry: Entry): boolean {
  return entry.erased === undefined && entry.key !== erasureKey;
}

/** Returns undefined for tombstones and erasure records. */
export function documentOf(entry: Entry): EntryDocument | undefined {
  if (!isSearchable(entry)) return undefined;
  return { passages: entryTextOf(entry).passages.map(labelledText), fields: indexedFieldsOf(entry) };
}
