/**
 * The rows that stand for erased entries in a copy. They are the same in every run.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { type RecordedErasure, tombstoneAt } from "../../../core/erasure.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { gapReason } from "../../../core/tidying.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { CopyTable } from "./copy-table.ts";
import { digestOf } from "./dumped-entry.ts";

export type Stamp = Pick<Entry, "sequence" | "appendedAtNs" | "lamport">;

export function recordId(sequence: number): string {
  return digestOf(`${gapReason} ${sequence}`);
}

export function putErased(
  table: CopyTable,
  contextId: string,
  stamp: Stamp,
  erasure: RecordedErasure,
  hasher: Hasher,
): void {
  const hash = hasher.sha256(encodeUtf8(`${gapReason} ${contextId}@${stamp.sequence}`));
  table.putRow(contextId, tombstoneAt(stamp, hash, erasure, hasher));
}
