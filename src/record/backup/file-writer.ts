/**
 * Writes the files of one run. Entries of many logs share a piece, and a long log has many.
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import { promisify } from "node:util";
import { constants, zstdCompress } from "node:zlib";
import {
  type File,
  FileSchema,
  IndexSchema,
  type Piece,
  PieceSchema,
  type SavedLog,
} from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { nodeLogId } from "../ledger/store-port.ts";
import { reusablePieceName } from "./file-names.ts";
import { PieceBuilder } from "./piece-builder.ts";
import { describedPiece } from "./piece-size.ts";
import { type Place, tidy } from "./places/place.ts";
import type { ValueSharer } from "./values/value-sharer.ts";
import { sha256Hex } from "../../system/sha256.ts";

const indexLogs = 10_000;
/** 16 MiB span a whole piece, so compression finds the repeats of any entries in it, however far apart they are. */
const pieceWindow = { params: { [constants.ZSTD_c_windowLog]: 24 } };

export class FileWriter {
  /** Of all that was written. */
  bytes = 0;
  readonly #place: Place;
  readonly #run: string;
  readonly #sharer: ValueSharer;
  #count = 0;
  /** The files that no later run can use, and the pieces that it can. */
  readonly #ownNames: string[] = [];
  readonly #reusableNames: string[] = [];
  readonly #held = new PieceBuilder();
  #isHeldShared = false;
  readonly #pieces: File[] = [];
  #writing: Promise<unknown> = Promise.resolve();

  constructor(place: Place, run: string, sharer: ValueSharer) {
    this.#place = place;
    this.#run = run;
    this.#sharer = sharer;
  }

  async add(run: BackupRun): Promise<void> {
    await this.#sharer.examine(run);
    if (this.#sharer.isSharing) {
      // The first copy of the repeat that begins the sharing may still be here.
      const unshared = this.#isHeldShared ? [] : this.#held.take().runs;
      this.#isHeldShared = true;
      for (const each of [...unshared, run]) this.#held.add(this.#sharer.share(each));
    } else this.#held.add(create(PieceSchema, { runs: [run] }));
    if (this.#held.isFull) await this.#send();
  }

  /** Returns the pieces with what was added since the last call. */
  async flush(): Promise<File[]> {
    await this.#send();
    await this.#writing;
    return this.#pieces.splice(0);
  }

  async piece(piece: Piece): Promise<File> {
    return describedPiece(await this.file("piece", await pack(piece)), piece);
  }

  /** Those of `before` that would be written again are kept. */
  async indexes(all: readonly SavedLog[], before: readonly File[]): Promise<File[]> {
    const files: File[] = [];
    for (let at = 0; at < all.length; at += indexLogs) {
      const index = create(IndexSchema, { logs: all.slice(at, at + indexLogs) });
      const bytes = await Bun.zstdCompress(toBinary(IndexSchema, index));
      const same = before[files.length];
      files.push(same?.sha256 === sha256Hex(bytes) ? same : await this.file("index", bytes));
    }
    return files;
  }

  file(kind: "piece" | "index" | "key", bytes: Uint8Array): Promise<File> {
    const name = `${this.#run}-${++this.#count}.${kind}`;
    this.#ownNames.push(name);
    return this.#write(name, bytes);
  }

  /** Deletes the files that no later run can use, or all. Tells if the place is known to have no file of this writer then. */
  async discard(which: "unusable" | "all"): Promise<boolean> {
    await this.#writing.catch(() => {});
    const isAll = which === "all" || this.#reusableNames.length === 0;
    return (await tidy(this.#place, [...this.#ownNames, ...(isAll ? this.#reusableNames : [])])) && isAll;
  }

  async #reusablePiece(piece: Piece): Promise<File> {
    const name = reusablePieceName(this.#run, ++this.#count);
    this.#reusableNames.push(name);
    return describedPiece(await this.#write(name, await pack(piece)), piece);
  }

  async #write(name: string, bytes: Uint8Array): Promise<File> {
    await this.#place.write(name, bytes);
    this.bytes += bytes.length;
    return create(FileSchema, { name, bytes: bytes.length, sha256: sha256Hex(bytes) });
  }

  /** The next piece is fetched while this one is written. */
  async #send(): Promise<void> {
    await this.#writing;
    if (this.#held.isEmpty) return;
    const piece = this.#held.take();
    // The next run may use another node, which has another log of logs.
    const isNodeLog = piece.runs[0]?.contextId === nodeLogId;
    const writing = isNodeLog ? this.piece(piece) : this.#reusablePiece(piece);
    this.#writing = writing.then((file) => this.#pieces.push(file));
    // The next call learns of a failure.
    this.#writing.catch(() => {});
  }
}

function pack(piece: Piece): Promise<Uint8Array> {
  return promisify(zstdCompress)(toBinary(PieceSchema, piece), pieceWindow);
}
