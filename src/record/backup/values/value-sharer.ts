/**
 * Takes the payloads out of the large spans of a run, and gives each of their chunks one number. Sharing begins with the first entry
 * that a store would share, so a backup without repeats keeps the form that every version reads.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { entryTag } from "../../../core/entry-wire.ts";
import { joinBytes } from "../../../core/join-bytes.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import { WireReader } from "../../../core/wire-reader.ts";
import {
  type File,
  type Piece,
  PieceSchema,
  SharedPayloadSchema,
  type ValueRange,
  ValueRangeSchema,
} from "../../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../../gen/converge/ledger/v1/backup_pb.ts";
import { compressed } from "../../store/heap/heap-rows.ts";
import { chunksOf } from "../../store/values/chunks.ts";
import { sharingBytesMin, sharingKeys, SharingRule } from "../../store/values/sharing-rule.ts";
import { chunkHash } from "../../store/values/value-tree.ts";
import type { Place } from "../places/place.ts";
import { readPacked } from "../saved-backup.ts";
import { endOf, hasValues, recentPieces } from "./piece-values.ts";
import { ScratchTable } from "./scratch-table.ts";

const numbersByHash = "(hash BLOB PRIMARY KEY, number INTEGER) WITHOUT ROWID";

export class ValueSharer implements Disposable {
  /** Stays true once it is. */
  isSharing: boolean;
  readonly #place: Place;
  #numbers = new ScratchTable(numbersByHash);
  readonly #rule = new SharingRule();
  /** They are read when the first large span comes. */
  readonly #unread: File[];
  #nextNumber: bigint;

  /** Takes the pieces of the earlier backup. */
  constructor(place: Place, earlier: readonly File[]) {
    this.#place = place;
    this.#unread = recentPieces(earlier);
    this.isSharing = earlier.some(hasValues);
    this.#nextNumber = earlier
      .flatMap(({ values }) => values ?? [])
      .reduce((next, range) => (endOf(range) > next ? endOf(range) : next), 0n);
  }

  /** Call it with each run before {@link share}. Rejects with BACKUP_DAMAGED. */
  async examine(run: BackupRun): Promise<void> {
    if (!run.entries.some((wire) => payloadField(wire) !== undefined)) return;
    for (const file of this.#unread.splice(0)) this.learn(await readPacked(this.#place, file, PieceSchema));
    this.#weigh([run]);
  }

  /** Tells if the values of a piece that no manifest names have numbers that are still free. */
  canFollow({ valueNumbers, values }: Piece): boolean {
    const isAscending = valueNumbers.every(
      (number, at) => number > (valueNumbers[at - 1] ?? this.#nextNumber - 1n),
    );
    return isAscending && valueNumbers.length === values.length;
  }

  /** Lets later entries refer to the values of a piece that the backup will have. */
  learn({ runs, valueNumbers, values }: Piece): void {
    for (const [at, number] of valueNumbers.entries()) {
      this.#note(chunkHash(values[at] as Uint8Array), number);
      this.isSharing = true;
    }
    this.#weigh(runs);
  }

  /** Returns a piece of this run alone. It has copies, because a view would keep the whole response in memory. */
  share(run: BackupRun): Piece {
    const piece = create(PieceSchema);
    const entries = run.entries.map((wire, at) => {
      const field = payloadField(wire);
      if (field === undefined) return new Uint8Array(wire);
      const offset = field.byteOffset - wire.byteOffset;
      const position = { contextId: run.contextId, sequence: run.after + BigInt(at + 1) };
      const ranges = this.#rangesOf(field, piece);
      piece.payloads.push(create(SharedPayloadSchema, { ...position, offset, ranges }));
      return joinBytes([wire.subarray(0, offset), wire.subarray(offset + field.length)]);
    });
    piece.runs.push({ ...run, entries, contentHashes: new Uint8Array(run.contentHashes) });
    return piece;
  }

  [Symbol.dispose](): void {
    this.#numbers[Symbol.dispose]();
  }

  #weigh(runs: readonly BackupRun[]): void {
    const isWorthSharing = (wire: Uint8Array): boolean => {
      const field = payloadField(wire);
      return field !== undefined && this.#rule.formOf(field, compressed(field).length) !== undefined;
    };
    this.isSharing ||= runs.some(({ entries }) => entries.some(isWorthSharing));
  }

  /** Adds the chunks that are new to `piece`. */
  #rangesOf(bytes: Uint8Array, piece: Piece): ValueRange[] {
    const ranges: ValueRange[] = [];
    for (const chunk of chunksOf(bytes)) {
      const hash = chunkHash(chunk);
      const known = this.#ask("SELECT number FROM scratch WHERE hash = ?", hash) as number | undefined;
      const number = known === undefined ? this.#nextNumber : BigInt(known);
      if (known === undefined) {
        this.#note(hash, number);
        piece.valueNumbers.push(number);
        piece.values.push(new Uint8Array(chunk));
      }
      const last = ranges.at(-1);
      if (last !== undefined && endOf(last) === number) last.count += 1n;
      else ranges.push(create(ValueRangeSchema, { first: number, count: 1n }));
    }
    return ranges;
  }

  #note(hash: Uint8Array, number: bigint): void {
    this.#ask("REPLACE INTO scratch VALUES (?, ?)", hash, number);
    if (number >= this.#nextNumber) this.#nextNumber = number + 1n;
  }

  /** Without room for the table it begins anew: a chunk that is forgotten is only stored once more. */
  #ask(...statement: Parameters<ScratchTable["ask"]>): unknown {
    try {
      return this.#numbers.ask(...statement);
    } catch {
      this.#numbers[Symbol.dispose]();
      this.#numbers = new ScratchTable(numbersByHash);
      return undefined;
    }
  }
}

/** Returns a view of the payload with its tag and length, if the entry is a large span or log record. */
function payloadField(wire: Uint8Array): Uint8Array | undefined {
  if (wire.length < sharingBytesMin) return undefined;
  return unlessThrown(() => {
    const reader = new WireReader(wire);
    let tag = reader.uint();
    if (tag === entryTag.id) {
      reader.bytes();
      tag = reader.uint();
    }
    if (tag !== entryTag.key) return undefined;
    const key = reader.bytes();
    if (!sharingKeys.includes(decodeUtf8(key)) || reader.uint() !== entryTag.payload) return undefined;
    const endIn = (view: Uint8Array): number => view.byteOffset - wire.byteOffset + view.length;
    return wire.subarray(endIn(key), endIn(reader.bytes()));
  });
}
