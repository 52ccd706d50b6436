import { create } from "@bufbuild/protobuf";
import { type Piece, PieceSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import { fullness, sizeOfPiece } from "./piece-size.ts";

/** Joins pieces in their order. */
export class PieceBuilder {
  #parts: Piece[] = [];
  #size = { entries: 0, unpackedBytes: 0 };

  get isEmpty(): boolean {
    return this.#parts.length === 0;
  }

  get isFull(): boolean {
    return fullness(this.#size) >= 1;
  }

  add(part: Piece): void {
    const { entries, unpackedBytes } = sizeOfPiece(part);
    this.#parts.push(part);
    this.#size.entries += entries;
    this.#size.unpackedBytes += unpackedBytes;
  }

  /** Returns all that was added, and begins anew. */
  take(): Piece {
    const parts = this.#parts;
    this.#parts = [];
    this.#size = { entries: 0, unpackedBytes: 0 };
    return create(PieceSchema, {
      runs: parts.flatMap(({ runs }) => runs),
      payloads: parts.flatMap(({ payloads }) => payloads),
      valueNumbers: parts.flatMap(({ valueNumbers }) => valueNumbers),
      values: parts.flatMap(({ values }) => values),
    });
  }
}
