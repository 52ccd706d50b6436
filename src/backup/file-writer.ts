/**
 * Writes the files of one run. Entries of many logs share a piece, and a long log has many.
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import { compareCodePoints } from "../core/entry.ts";
import { limits } from "../core/limits.ts";
import {
  type File,
  FileSchema,
  IndexSchema,
  PieceSchema,
  PositionSchema,
  type SavedLog,
} from "../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../gen/converge/ledger/v1/backup_pb.ts";
import { sha256Hex } from "./manifest.ts";
import type { Place } from "./places/place.ts";
import { runBytes } from "./runs.ts";

/** Keeps a piece bounded also when tombstones are longer than the entries were. */
const pieceEntries = 32_768;
const indexLogs = 10_000;

export class FileWriter {
  /** Of all that was written. */
  bytes = 0;
  readonly #place: Place;
  readonly #run: string;
  readonly #names: string[] = [];
  #runs: BackupRun[] = [];
  #held = { bytes: 0, entries: 0 };
  readonly #pieces: File[] = [];
  #writing: Promise<unknown> = Promise.resolve();

  constructor(place: Place, run: string) {
    this.#place = place;
    this.#run = run;
  }

  async add(run: BackupRun): Promise<void> {
    this.#runs.push(run);
    this.#held.bytes += runBytes(run);
    this.#held.entries += run.entries.length;
    if (this.#held.bytes >= limits.backupPieceBytes || this.#held.entries >= pieceEntries) await this.#send();
  }

  /** Returns the pieces with what was added since the last call. */
  async flush(): Promise<File[]> {
    await this.#send();
    await this.#writing;
    return this.#pieces.splice(0);
  }

  async piece(runs: BackupRun[]): Promise<File> {
    const ends = runs
      .toSorted((a, b) => compareCodePoints(a.contextId, b.contextId))
      .flatMap(({ contextId, after, entries }) =>
        [1, entries.length].map((count) => ({ contextId, sequence: after + BigInt(count) })),
      );
    const file = await this.file(
      "piece",
      await Bun.zstdCompress(toBinary(PieceSchema, create(PieceSchema, { runs }))),
    );
    return { ...file, first: create(PositionSchema, ends[0]), last: create(PositionSchema, ends.at(-1)) };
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

  async file(kind: "piece" | "index" | "key", bytes: Uint8Array): Promise<File> {
    const name = `${this.#run}-${this.#names.length + 1}.${kind}`;
    this.#names.push(name);
    await this.#place.write(name, bytes);
    this.bytes += bytes.length;
    return create(FileSchema, { name, bytes: bytes.length, sha256: sha256Hex(bytes) });
  }

  /** Deletes all that was written. */
  async discard(): Promise<void> {
    await this.#writing.catch(() => {});
    await this.#place.remove(this.#names);
  }

  /** The next piece is fetched while this one is written. */
  async #send(): Promise<void> {
    await this.#writing;
    if (this.#runs.length === 0) return;
    this.#writing = this.piece(this.#runs).then((file) => this.#pieces.push(file));
    // The next call learns of a failure.
    this.#writing.catch(() => {});
    this.#runs = [];
    this.#held = { bytes: 0, entries: 0 };
  }
}
