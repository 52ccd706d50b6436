/**
 * Merges small pieces, so that the number of files follows the size of the ledger and not the number of runs. Only neighbours are
 * merged, which keeps the entries of each log in order, and each shared value before its references.
 *
 * @module
 */

import { type File, PieceSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import { nodeLogId } from "../ledger/store-port.ts";
import { runIn } from "./file-names.ts";
import { PieceBuilder } from "./piece-builder.ts";
import { fullness, sizeOfPiece } from "./piece-size.ts";
import { readPacked } from "./saved-backup.ts";
import type { Update } from "./take-backup.ts";

/** Neighbours that are all small, or one piece that is not. */
interface Stretch {
  readonly isSmall: boolean;
  readonly files: File[];
}

/** The newest small pieces wait until there are this many, so that most runs rewrite nothing. */
const newestSmallMax = 8;
/** A piece is small below this fullness. */
const smallBelow = 0.5;

/** Returns the pieces, with merged ones in the place of small ones. */
export async function withSmallMerged(pieces: readonly File[], parts: Update): Promise<File[]> {
  const merged: File[][] = [];
  for (const stretches of byKind(pieces).map(stretchesOf))
    for (const stretch of stretches) {
      const least = stretch === stretches.at(-1) ? newestSmallMax : 2;
      merged.push(stretch.files.length < least ? stretch.files : await merge(stretch.files, parts));
    }
  return merged.flat();
}

/** Returns the pieces that one of the next runs will merge and delete. */
export function newestSmall(pieces: readonly File[]): File[] {
  return byKind(pieces).flatMap((files) => {
    const last = stretchesOf(files).at(-1);
    return last?.isSmall === true ? last.files.slice(-newestSmallMax) : [];
  });
}

/** The log of logs has pieces of its own. */
function byKind(pieces: readonly File[]): File[][] {
  return [false, true].map((isNodeLog) =>
    pieces.filter(({ first }) => (first?.contextId === nodeLogId) === isNodeLog),
  );
}

function stretchesOf(files: readonly File[]): Stretch[] {
  const stretches: Stretch[] = [];
  for (const [index, file] of files.entries()) {
    // Without a recorded size: a run fills all its pieces but the last.
    const isSmall =
      file.entries === 0
        ? runIn(file.name) !== runIn(files[index + 1]?.name ?? "") &&
          fullness({ entries: 0, unpackedBytes: file.bytes }) < smallBelow
        : fullness(file) < smallBelow;
    const last = stretches.at(-1);
    if (isSmall && last?.isSmall === true) last.files.push(file);
    else stretches.push({ isSmall, files: [file] });
  }
  return stretches;
}

async function merge(files: readonly File[], { place, writer, progress }: Update): Promise<File[]> {
  const merged: File[] = [];
  const builder = new PieceBuilder();
  let done = 0;
  for (const file of files) {
    const piece = await readPacked(place, file, PieceSchema);
    builder.add(piece);
    await progress("merging", (done += sizeOfPiece(piece).entries), 0);
    if (builder.isFull || file === files.at(-1)) merged.push(await writer.piece(builder.take()));
  }
  return merged;
}
