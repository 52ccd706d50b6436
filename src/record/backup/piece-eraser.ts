/**
 * Carries out erasure records in the pieces of a backup, whether or not the server has done so in its store yet.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { entryOf, type RecordedErasure, tombstone } from "../../core/erasure.ts";
import type { Hasher } from "../../core/hasher.ts";
import { type File, PieceSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { rowsOf } from "./runs.ts";
import { readPacked } from "./saved-backup.ts";
import type { Update } from "./take-backup.ts";

/** By context id, oldest first. */
export type Erasures = Map<string, Set<RecordedErasure>>;

/** Returns the pieces, with new ones in the place of those that held erased entries. Empties the sets of `erasures`. */
export async function withoutErased(
  pieces: readonly File[],
  erasures: Erasures,
  { place, writer, hasher, progress }: Update,
): Promise<File[]> {
  const kept: File[] = [];
  let erased = 0;
  // Backwards, because the last entry of a range tells whether the record is of this history.
  for (const file of pieces.toReversed()) {
    const runs = mayHold(file, erasures) ? (await readPacked(place, file, PieceSchema)).runs : [];
    const before = erased;
    for (const run of runs.toReversed()) erased += erase(run, erasures.get(run.contextId), hasher);
    kept.push(erased === before ? file : await writer.piece(runs));
    if (erased > before) await progress("erasing", erased, 0);
  }
  return kept.reverse();
}

function mayHold({ first, last }: File, erasures: Erasures): boolean {
  if (first === undefined || last === undefined) return true;
  for (const [contextId, records] of erasures) {
    if (records.size === 0) continue;
    const [low, high] = [
      compareCodePoints(contextId, first.contextId),
      compareCodePoints(contextId, last.contextId),
    ];
    if (low < 0 || high > 0) continue;
    for (const { from, to } of records)
      if ((low > 0 || to >= first.sequence) && (high < 0 || from <= last.sequence)) return true;
  }
  return false;
}

/** Returns how many entries of the run it has replaced. */
function erase(run: BackupRun, records: Set<RecordedErasure> | undefined, hasher: Hasher): number {
  if (records === undefined) return 0;
  const rows = rowsOf(run);
  const first = Number(run.after) + 1;
  const isDone = new Uint8Array(rows.length);
  let count = 0;
  for (const record of records) {
    if (record.to < first) continue;
    const last = rows[record.to - first];
    const lastAtNs = (last && entryOf(last)?.appendedAtNs) ?? 0n;
    // 0 stands for the time of an entry that was damaged.
    const isForeign = lastAtNs !== 0n && record.lastAtNs !== 0n && lastAtNs !== record.lastAtNs;
    if (isForeign || record.from >= first) records.delete(record);
    if (isForeign) continue;
    for (let at = Math.max(0, record.from - first); ;) {
      at = isDone.indexOf(0, at);
      const row = rows[at];
      if (row === undefined || row.sequence > record.to) break;
      isDone[at] = 1;
      const erased = tombstone(row, record, hasher);
      if (erased === undefined) continue;
      run.entries[at] = erased.wire;
      count += 1;
    }
  }
  return count;
}
