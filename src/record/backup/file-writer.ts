/**
 * Writes the files of one run. Entries of many logs share a piece, and a long log has many.
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import {
  type File,
  FileSchema,
  IndexSchema,
  PieceSchema,
  type SavedLog,
} from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { nodeLogId } from "../ledger/store-port.ts";
import { reusablePieceName } from "./file-names.ts";
import { describedPiece, fullness } from "./piece-size.ts";
import { type Place, tidy } from "./places/place.ts";
import { runBytes } from "./runs.ts";
import { sha256Hex } from "../../system/sha256.ts";

const indexLogs = 10_000;

export class FileWriter {
  /** Of all that was written. */
  bytes = 0;
  readonly #place: Place;
  readonly #run: string;
  #count = 0;
  /** The files that no later run can use, and the pieces that it can. */
  readonly #ownNames: string[] = [];
  readonly #reusableNames: string[] = [];
  #runs: BackupRun[] = [];
  #held = { unpackedBytes: 0, entries: 0 };
  readonly #pieces: File[] = [];
  #writing: Promise<unknown> = Promise.resolve();

  constructor(place: Place, run: string) {
    this.#place = place;
    this.#run = run;
  }

  async add(run: BackupRun): Promise<void> {
    this.#runs.push(run);
    this.#held.unpackedBytes += runBytes(run);
    this.#held.entries += run.entries.length;
    if (fullness(this.#held) >= 1) await this.#send();
  }

  /** Returns the pieces with what was added since the last call. */
  async flush(): Promise<File[]> {
    await this.#send();
    await this.#writing;
    return this.#pieces.splice(0);
  }

  async piece(runs: BackupRun[]): Promise<File> {
    return describedPiece(await this.file("piece", await pack(runs)), runs);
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

  async #reusablePiece(runs: BackupRun[]): Promise<File> {
    const name = reusablePieceName(this.#run, ++this.#count);
    this.#reusableNames.push(name);
    return describedPiece(await this.#write(name, await pack(runs)), runs);
  }

  async #write(name: string, bytes: Uint8Array): Promise<File> {
    await this.#place.write(name, bytes);
    this.bytes += bytes.length;
    return create(FileSchema, { name, bytes: bytes.length, sha256: sha256Hex(bytes) });
  }

  /** The next piece is fetched while this one is written. */
  async #send(): Promise<void> {
    await this.#writing;
    if (this.#runs.length === 0) return;
    // The next run may use another node, which has another log of logs.
    const isNodeLog = this.#runs[0]?.contextId === nodeLogId;
    const writing = isNodeLog ? this.piece(this.#runs) : this.#reusablePiece(this.#runs);
    this.#writing = writing.then((file) => this.#pieces.push(file));
    // The next call learns of a failure.
    this.#writing.catch(() => {});
    this.#runs = [];
    this.#held = { unpackedBytes: 0, entries: 0 };
  }
}

function pack(runs: BackupRun[]): Promise<Uint8Array> {
  return Bun.zstdCompress(toBinary(PieceSchema, create(PieceSchema, { runs })));
}
