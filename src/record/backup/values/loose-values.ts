/**
 * Deletes the values of erased entries from a backup, unless another entry refers to them. No references are counted: they are looked
 * for in every piece that may have one.
 *
 * @module
 */

import {
  type File,
  type Piece,
  PieceSchema,
  type ValueRange,
} from "../../../gen/converge/backup/v1/files_pb.ts";
import { readPacked } from "../saved-backup.ts";
import type { Update } from "../take-backup.ts";
import { endOf, numbersIn, payloadKey } from "./piece-values.ts";
import { ScratchTable } from "./scratch-table.ts";

const inRange = "FROM scratch WHERE number >= ? AND number < ?";

export class LooseValues implements Disposable {
  readonly #numbers = new ScratchTable("(number INTEGER PRIMARY KEY)");

  /** Takes the references of these entries out of the piece. */
  release(piece: Piece, entryKeys: ReadonlySet<string>): void {
    const { gone = [], kept = [] } = Object.groupBy(piece.payloads, (payload) =>
      entryKeys.has(payloadKey(payload)) ? "gone" : "kept",
    );
    piece.payloads = kept;
    for (const number of numbersIn(gone.flatMap(({ ranges }) => ranges)))
      this.#numbers.ask("INSERT OR IGNORE INTO scratch VALUES (?)", number);
  }

  /** Returns the pieces, with new ones in the place of those that held a released value that nothing refers to. */
  async sweep(
    pieces: readonly File[],
    { place, writer }: Update,
    onRead: () => Promise<void>,
  ): Promise<File[]> {
    const kept: File[] = [];
    // Backwards, so that all references to a value have been seen when its piece comes.
    for (const file of pieces.toReversed()) {
      if (file.values === undefined || !this.#hasAny(file.values)) {
        kept.push(file);
        continue;
      }
      const piece = await readPacked(place, file, PieceSchema);
      for (const { ranges } of piece.payloads)
        for (const range of ranges) this.#numbers.ask(`DELETE ${inRange}`, range.first, endOf(range));
      kept.push(this.#deleteFrom(piece) ? await writer.piece(piece) : file);
      await onRead();
    }
    return kept.reverse();
  }

  [Symbol.dispose](): void {
    this.#numbers[Symbol.dispose]();
  }

  #hasAny(range: ValueRange): boolean {
    return this.#numbers.ask(`SELECT 1 ${inRange} LIMIT 1`, range.first, endOf(range)) !== undefined;
  }

  /** Tells if the piece had any. */
  #deleteFrom(piece: Piece): boolean {
    const stays = piece.valueNumbers.map(
      (number) => this.#numbers.ask("DELETE FROM scratch WHERE number = ? RETURNING 1", number) === undefined,
    );
    piece.valueNumbers = piece.valueNumbers.filter((_, at) => stays[at] === true);
    piece.values = piece.values.filter((_, at) => stays[at] === true);
    return stays.includes(false);
  }
}
