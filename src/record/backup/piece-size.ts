import { create } from "@bufbuild/protobuf";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { type File, PositionSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { runBytes } from "./runs.ts";

export type PieceSize = Pick<File, "entries" | "unpackedBytes">;

/** Keeps a piece bounded also when tombstones are longer than the entries were. */
const pieceEntries = 32_768;

export function sizeOfRuns(runs: readonly BackupRun[]): PieceSize {
  return {
    entries: runs.reduce((sum, run) => sum + run.entries.length, 0),
    unpackedBytes: runs.reduce((sum, run) => sum + runBytes(run), 0),
  };
}

/** Returns 1 or more for a piece that takes no further run. */
export function fullness({ entries, unpackedBytes }: PieceSize): number {
  return Math.max(entries / pieceEntries, unpackedBytes / limits.backupPieceBytes);
}

/** Returns the file of a piece with the size and the bounds of its runs. */
export function describedPiece(file: File, runs: readonly BackupRun[]): File {
  const ends = runs
    .toSorted((a, b) => compareCodePoints(a.contextId, b.contextId))
    .flatMap(({ contextId, after, entries }) =>
      [1, entries.length].map((count) => ({ contextId, sequence: after + BigInt(count) })),
    );
  return {
    ...file,
    ...sizeOfRuns(runs),
    first: create(PositionSchema, ends[0]),
    last: create(PositionSchema, ends.at(-1)),
  };
}
