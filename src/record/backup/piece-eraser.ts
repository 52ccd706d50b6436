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
import { LooseValues } from "./values/loose-values.ts";
import { entryKey } from "./values/piece-values.ts";

/** By context id, oldest first. */
export type Erasures = Map<string, Set<RecordedErasure>>;

/** Returns the pieces, with new ones in the place of those that held erased entries or their values. Empties the sets of `erasures`. */
export async function withoutErased(
  pieces: readonly File[],
  erasures: Erasures,
  parts: Update,
): Promise<File[]> {
  const { place, writer, hasher, progress } = parts;
  using loose = new LooseValues();
  const kept: File[] = [];
  let erased = 0;
  // Backwards, because the last entry of a range tells whether the record is of this history.
  for (const file of pieces.toReversed()) {
    const piece = mayHold(file, erasures) ? await readPacked(place, file, PieceSchema) : undefined;
    const keys =
      piece?.runs.toReversed().flatMap((run) => erase(run, erasures.get(run.contextId), hasher)) ?? [];
    if (piece === undefined || keys.length === 0) {
      kept.push(file);
      continue;
    }
    loose.release(piece, new Set(keys));
    kept.push(await writer.piece(piece));
    await progress("erasing", (erased += keys.length), 0);
  }
  return await loose.sweep(kept.reverse(), parts, () => progress("erasing", erased, 0));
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

/** Returns the keys of the entries that it has replaced. A tombstone needs nothing of a payload that was cut out. */
function erase(run: BackupRun, records: Set<RecordedErasure> | undefined, hasher: Hasher): string[] {
  if (records === undefined) return [];
  const rows = rowsOf(run);
  const first = Number(run.after) + 1;
  const isDone = new Uint8Array(rows.length);
  const keys: string[] = [];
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
      keys.push(entryKey(run.contextId, row.sequence));
    }
  }
  return keys;
}
