import { entryBytes } from "../../core/entry.ts";
import { erasureRecord, type RecordedErasure } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { utf8Length } from "../../core/utf8.ts";
import type { LoadedEntry } from "./format/snapshot-entry.ts";
import { damagedSnapshot } from "./format/snapshot-error.ts";

/** The longest author of a caller. */
const byBytesMax = 1024;
/** Room for the metadata that a server adds to a record which it appends again after a fork. */
const addedBytesMax = 256;

/**
 * Throws INVALID_ARGUMENT for an erasure record that holds more than a server writes. Records are never erased, and each tombstone
 * repeats their author, reason and time.
 */
export function checkLoadedRecord({ sequence, bytes }: LoadedEntry, erasure: RecordedErasure): void {
  const bounds = [
    ["the size of its reason", utf8Length(erasure.reason), limits.erasureReasonBytesMax],
    ["the size of its author", utf8Length(erasure.by), byBytesMax],
    ["its size", bytes, entryBytes(erasureRecord(erasure)) + addedBytesMax],
    ["its time", erasure.erasedAtNs, limits.timeNsMax],
  ] as const;
  for (const [name, value, limit] of bounds)
    if (value > limit)
      throw damagedSnapshot(
        `entry ${sequence} records an erasure, and ${name} is ${value}, more than ${limit}`,
      );
}
