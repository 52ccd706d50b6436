import { create } from "@bufbuild/protobuf";
import { defined } from "../../core/defined.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { type File, type Piece, PositionSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import { runBytes } from "./runs.ts";
import { valueBounds } from "./values/piece-values.ts";

export type PieceSize = Pick<File, "entries" | "unpackedBytes">;

/** Keeps a piece bounded also when tombstones are longer than the entries were. */
const pieceEntries = 32_768;
/** A range counts for more than it takes in the file, which keeps a piece bounded in memory too. */
const rangeBytes = 32;

export function sizeOfPiece({ runs, payloads, values }: Piece): PieceSize {
  return {
    entries: runs.reduce((sum, run) => sum + run.entries.length, 0),
    unpackedBytes:
      runs.reduce((sum, run) => sum + runBytes(run), 0) +
      payloads.reduce(
        (sum, { contextId, ranges }) => sum + contextId.length + rangeBytes * ranges.length,
        0,
      ) +
      values.reduce((sum, { length }) => sum + length, 0),
  };
}

/** Returns 1 or more for a piece that takes no further run. */
export function fullness({ entries, unpackedBytes }: PieceSize): number {
  return Math.max(entries / pieceEntries, unpackedBytes / limits.backupPieceBytes);
}

/** Returns the file of a piece with the size and the bounds of its runs and values. */
export function describedPiece(file: File, piece: Piece): File {
  const ends = piece.runs
    .toSorted((a, b) => compareCodePoints(a.contextId, b.contextId))
    .flatMap(({ contextId, after, entries }) =>
      [1, entries.length].map((count) => ({ contextId, sequence: after + BigInt(count) })),
    );
  return {
    ...file,
    ...sizeOfPiece(piece),
    ...defined({ values: valueBounds(piece) }),
    first: create(PositionSchema, ends[0]),
    last: create(PositionSchema, ends.at(-1)),
  };
}
