/**
 * Decides which writes the disk has room for, so that erasure can always make more. Far from the reserve it counts bytes, and does
 * not ask the file system.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import type { CatalogWrite } from "../catalog-store.ts";
import { limits } from "../../../core/limits.ts";
import { type ErasureStep, NoRoomError, StoreError } from "../../ledger/store-port.ts";
import type { Block } from "../entries/frame.ts";
import { blockBytesMax } from "../entries/packed-blocks.ts";
import type { MoveUrgency } from "../heap/block-mover.ts";
import { isSharedSql } from "../heap/heap-wires.ts";
import type { WritableHeap } from "../heap/writable-heap.ts";
import type { IndexWrite } from "../indexes/index-writer.ts";
import type { PackedCommit } from "../packed-commit.ts";
import { isFull, queryOnce, sqliteCode, unlessDamaged } from "../sqlite-failure.ts";
import type { WriteAheadLog } from "../write-ahead-log.ts";
import { catalogWriteBytes } from "./catalog-claim.ts";
import { claimKind, commitSize } from "./commit-claim.ts";
import {
  ableToDelete,
  type DiskSpace,
  growable,
  measureSpace,
  shortageText,
  spare,
  transactionBytesMin,
} from "./disk-space.ts";
import { longBlocksOf } from "./erasure-costs.ts";
import { erasurePieces } from "./erasure-pieces.ts";
import { SegmentHold } from "./segment-hold.ts";

/** New rows of an index or the catalog leave this much to entries: a full write-ahead log, and the largest commit in it and in the file. */
const leftByIndexBytes = limits.walBytesMax + 2 * limits.commitBytesMax;
/** One transaction discards up to this much of a load that has failed. */
const discardedBytesMax = 2 * 1024 * 1024;
/** At most what a merge adds to the file for each entry and log of the tail. */
const mergeBytes = { entry: 64, log: 2048 };
/**
 * Where the room for the write-ahead log is short already, at most these shares of what is left go to erasures that may free nothing.
 * Tombstones get more, so that what is recorded is also carried out.
 */
const shares = { records: 1 / 8, tombstones: 1 / 3 };
/** With less room than this, hardly any append fits. */
const appendBytesMin = 4096;
/** After a refusal, appends of that size wait for up to this much more room. */
const resumingBytesMax = 256 * 1024;
/** The reads of the server are short, and without room the write would fail. */
const readerWaitMs = 250;

/** Agrees with `largestBlock` of `commitSize`. A shared block may be the last that has its values. */
const largestBlockSql = `SELECT max(bytes) FROM (
  SELECT iif(count > 1 AND coalesce(plain_bytes, length(wires)) > ${blockBytesMax},
    2 * coalesce(plain_bytes, length(wires)), iif(${isSharedSql}, plain_bytes, length(wires))) AS bytes FROM heap
  UNION ALL SELECT length(wires) FROM block UNION ALL SELECT length(wire) FROM entry)`;

/** Each call is one transaction. */
export interface ErasingWriter {
  /** With `releasesValues`, the shared values of the erased entries are left to `deleteReleasedValues`. */
  erase(steps: readonly ErasureStep[], releasesValues?: boolean): void;
  /** Writes about `bytesMax` at most. Returns true while more are left. */
  deleteReleasedValues(log: number, bytesMax: number): boolean;
}

/** Call its methods between transactions. They throw NoRoomError, and what SQLite and the system throw. */
export class DiskRoom {
  /** The write-ahead log is to be copied when it holds this much. */
  walBytesMax: number = limits.walBytesMax;
  readonly #db: Database;
  readonly #wal: WriteAheadLog;
  readonly #heap: WritableHeap;
  readonly #hold = new SegmentHold();
  /** What commits may write before the disk is measured again. */
  #allowance = 0;
  /** The most room that the erasure of one block takes. Undefined until it matters, which is on a small disk. */
  #largestBlock: number | undefined;
  /** The smallest commit of entries that was refused since there was room to spare. */
  #refusedBytes = Infinity;
  /** Since the last commit that was of no load. */
  #stagedBytes = 0;
  /** The fewest pages that were in use since erasures began to take their `shares`. */
  #usedPagesMin = Infinity;

  constructor(db: Database, wal: WriteAheadLog, heap: WritableHeap) {
    this.#db = db;
    this.#wal = wal;
    this.#heap = heap;
    heap.admitMove = (blocks, urgency) => this.#admitMove(blocks, urgency);
  }

  /** Returns true if the commit is let in although entries are not. */
  admitCommit(commit: PackedCommit): boolean {
    const { bytes, largestBlock } = commitSize(commit);
    if (commit.heads.length === 0) this.#stagedBytes += bytes;
    else if (commit.blocks.length === 0) this.#stagedBytes = 0;
    // It is written twice, to the write-ahead log and to the file.
    this.#allowance -= 2 * bytes + commit.heads.length * mergeBytes.log + transactionBytesMin;
    this.#heap.writer.isRoomShort = false;
    const usesReserve = (this.#allowance < 0 || this.#hold.isHeld) && this.#admitMeasured(commit, bytes);
    this.#noteBlock(largestBlock);
    return usesReserve;
  }

  admitIndexWrite(write: IndexWrite): void {
    this.#hold.note(write);
    if (write.kind !== "stage") return;
    const [bytes, purpose] = [write.rows.bytes.length, write.purpose ?? "new"];
    const space = this.#measure();
    if (purpose === "new" || purpose === "patched") requireRoomForEntries("add to the index", space, bytes);
    if ((purpose === "rewritten" && growable(space) < 2 * bytes) || !this.#fits(space, bytes)) {
      if (purpose === "rewritten") this.#hold.begin();
      throw noRoom("write the index", shortageText(space, bytes));
    }
  }

  admitCatalogWrite(write: CatalogWrite): void {
    const bytes = catalogWriteBytes(write);
    const space = this.#measure();
    if (write.isErasure !== true) requireRoomForEntries("add to the catalog", space, bytes);
    if (!this.#fits(space, bytes)) throw noRoom("write the catalog", shortageText(space, bytes));
  }

  /** Writes all steps at once, or one piece after the other if the write-ahead log has no room for them all. */
  erase(steps: readonly ErasureStep[], writer: ErasingWriter): void {
    const { outside, forLog } = this.#measure();
    const bytes = Math.min(outside, forLog) / 2;
    // What a stop or a failure has left. No record is done before the values of its entries are gone.
    this.#deleteReleased(steps, writer, bytes);
    if (outside >= limits.queuedBytesMax) writer.erase(steps);
    else {
      const pieces = erasurePieces(steps, bytes, (step) => longBlocksOf(this.#db, this.#heap.view, step));
      for (const piece of pieces) {
        this.#makeRoomInLog(bytes);
        if (piece.growth > 0) this.#admitTombstones(piece.growth);
        writer.erase(piece.steps, piece.releasesValues);
        if (piece.releasesValues) this.#deleteReleased(piece.steps, writer, bytes);
      }
    }
    // The largest block may be gone, and with it the reason for a larger reserve.
    if ((this.#largestBlock ?? 0) > forLog / 2) this.#largestBlock = undefined;
  }

  /** Measures the disk, which others fill too. Returns why appends are refused, if they are. */
  look(): string | undefined {
    const space = this.#measure();
    const margin = this.#margin(space, appendBytesMin);
    const hasRoom =
      spare(space) >= appendBytesMin + margin && space.outside >= appendBytesMin + transactionBytesMin;
    return hasRoom ? undefined : shortageText(space, appendBytesMin);
  }

  /** Adds the figures to the failure of a write that was let in, if they show the cause: a quota is not among them. Does not throw. */
  explained(action: string, error: StoreError): StoreError {
    if (error.failure !== "full" || error instanceof NoRoomError) return error;
    try {
      const shortage = this.look();
      return shortage === undefined ? error : noRoom(action, shortage);
    } catch {
      return error;
    }
  }

  /** A failure counts only for the logs of `steps`, so that damaged values hold up no other erasure. */
  #deleteReleased(steps: readonly ErasureStep[], writer: ErasingWriter, bytesMax: number): void {
    for (const log of this.#heap.values.releasingLogs()) {
      try {
        do this.#makeRoomInLog(bytesMax);
        while (writer.deleteReleasedValues(log, bytesMax));
      } catch (error) {
        const isUnknown = error instanceof StoreError && error.failure === "unknown";
        if (isUnknown || steps.some((step) => step.log === log)) throw error;
      }
    }
  }

  /** One entry or long block may be larger than the `bytes` that a piece should have. */
  #makeRoomInLog(bytes: number): void {
    if (measureSpace(this.#db).unclaimed < 4 * bytes + limits.entryWireBytesMax) this.#emptyLog();
    else this.#wal.checkpoint();
  }

  #admitMeasured(commit: PackedCommit, plainBytes: number): boolean {
    const kind = claimKind(commit);
    let space = this.#measure();
    if (kind === "urgent" || kind === "records") {
      const isAllowed = kind === "urgent" || this.#mayGrow(space, plainBytes, "records");
      // What changes rows in place may still fit into the write-ahead log as it is.
      if (isAllowed && (this.#fits(space, plainBytes) || commit.blocks.length === 0))
        return spare(space) < plainBytes + appendBytesMin;
      throw noRoom("commit", shortageText(space, plainBytes));
    }
    if (this.#hold.isHeld) {
      if (kind === "staged") this.#stagedBytes -= plainBytes;
      throw new NoRoomError(
        "commit",
        "an erasure needs the free space to rewrite the search index; try again shortly",
      );
    }
    const compresses = kind === "entries" && spare(space) > 0 && spare(space) < 2 * plainBytes;
    const { bytes, largestBlock } = commitSize(commit, compresses);
    this.#heap.writer.isRoomShort = compresses;
    if (spare(space) >= bytes && spare(space) - this.#mergeDebt(space) < bytes) space = this.#mergeTail();
    const discarded = kind === "staged" ? Math.min(this.#stagedBytes, discardedBytesMax) : 0;
    space = ableToDelete(space, largestBlock + discarded);
    // Free pages are used again even if the room outside is less than the reserve, as long as the block can be erased.
    const isErasable = space.outside >= largestBlock + discarded + transactionBytesMin;
    const margin = this.#margin(space, bytes);
    if (spare(space) >= bytes + margin && isErasable && this.#fits(space, bytes)) return false;
    this.#refusedBytes = Math.min(this.#refusedBytes, bytes);
    if (kind === "staged") this.#stagedBytes -= plainBytes;
    const fitting = Math.min(spare(space) - margin, space.outside - transactionBytesMin) / 2;
    throw noRoom("commit", shortageText(space, bytes), Math.max(0, fitting));
  }

  /** A move frees about as many pages as it takes, but it joins short blocks into long ones, whose erasure needs more room. */
  #admitMove(blocks: readonly Block[], urgency: MoveUrgency): boolean {
    const { bytes, largestBlock } = commitSize({ blocks, heads: [] });
    const space = ableToDelete(this.#measure(), largestBlock);
    if (urgency === "background" && spare(space) < 0) return false;
    // The write-ahead log gets the pages that are freed as well as the new ones.
    if (space.outside < largestBlock + transactionBytesMin || !this.#fits(space, 2 * bytes)) return false;
    this.#noteBlock(largestBlock);
    return true;
  }

  /** Call it after the last measurement before the block is written. */
  #noteBlock(erasureBytes: number): void {
    if (erasureBytes > (this.#largestBlock ?? Infinity)) this.#largestBlock = undefined;
  }

  /** A merge frees a few pages, which is no reason to take appends again. */
  #margin({ forGrowth }: DiskSpace, bytes: number): number {
    return bytes >= this.#refusedBytes / 2 ? Math.min(forGrowth / 4, resumingBytesMax) : 0;
  }

  #admitTombstones(bytes: number): void {
    const space = this.#measure();
    if (!this.#mayGrow(space, bytes, "tombstones")) throw noRoom("erase entries", shortageText(space, bytes));
  }

  /** The erasure of tiny entries frees nothing, so it must not take the room that other erasures need. */
  #mayGrow(space: DiskSpace, bytes: number, by: keyof typeof shares): boolean {
    const left = space.outside + space.freePages - bytes;
    // Half of the room for growth is left to tombstones.
    if (left >= space.forLog + (by === "records" ? space.forGrowth / 2 : 0)) return true;
    this.#usedPagesMin = Math.min(this.#usedPagesMin, space.usedPages);
    const forLargest = (this.#largestBlock ?? 0) + transactionBytesMin;
    const usable = left + bytes > forLargest ? left - forLargest : left;
    return space.usedPages - this.#usedPagesMin + bytes <= shares[by] * usable;
  }

  /** A write-ahead log that has taken the room of its own checkpoint could never be emptied. */
  #fits(space: DiskSpace, bytes: number): boolean {
    const needed = 1.02 * bytes + Math.max(0, bytes - space.freePages) + transactionBytesMin;
    this.#allowance -= needed;
    if (space.unclaimed >= needed) return true;
    if (space.outside < needed) return false;
    this.#emptyLog();
    return measureSpace(this.#db).unclaimed >= needed;
  }

  #measure(): DiskSpace {
    let space = measureSpace(this.#db);
    if (space.forLog < ableToDelete(space, limits.entryWireBytesMax).forLog) {
      this.#largestBlock ??= Number(unlessDamaged(() => queryOnce(this.#db, largestBlockSql)[0]?.[0]) ?? 0);
      space = ableToDelete(space, this.#largestBlock);
    } else this.#largestBlock = undefined;
    if (spare(space) > 0) this.#usedPagesMin = Infinity;
    if (spare(space) > 2 * this.#refusedBytes + resumingBytesMax) this.#refusedBytes = Infinity;
    this.walBytesMax = Math.min(limits.walBytesMax, Math.max(0, space.outside) / 4);
    this.#allowance = Math.min(space.unclaimed, spare(space) - this.#mergeDebt(space)) / 2;
    return space;
  }

  /** Returns at most how much the file grows when the tail is merged. */
  #mergeDebt(space: DiskSpace): number {
    const { tail } = this.#heap.view;
    const atMost = tail.entries * (mergeBytes.entry + mergeBytes.log);
    if (2 * atMost < spare(space)) return atMost;
    return tail.entries * mergeBytes.entry + tail.sortedLogs().length * mergeBytes.log;
  }

  #mergeTail(): DiskSpace {
    do if (this.#wal.pendingBytes() >= this.walBytesMax) this.#emptyLog();
    while (this.#heap.passes.step());
    return this.#measure();
  }

  /** Without room for that, the write that follows may fail too, and tells. */
  #emptyLog(): void {
    try {
      this.#wal.drain("TRUNCATE", readerWaitMs);
    } catch (error) {
      if (!isFull(sqliteCode(error))) throw error;
    }
  }
}

function noRoom(action: string, figures: string, fittingBytes = 0): NoRoomError {
  const remedy = "free space on the file system of the data directory, or erase large contexts";
  return new NoRoomError(action, remedy, fittingBytes, figures);
}

/** Throws NoRoomError if `bytes` of derived data would take the room that is kept for entries. */
function requireRoomForEntries(action: string, space: DiskSpace, bytes: number): void {
  const left = space.outside + space.freePages - 2 * bytes;
  if (left >= leftByIndexBytes && spare(space) >= bytes + limits.walBytesMax) return;
  const kept = Math.max(leftByIndexBytes, space.forGrowth + space.forLog + limits.walBytesMax);
  throw new NoRoomError(
    action,
    `the last ${Math.ceil(kept / 2 ** 20)} MiB of the disk are kept for entries; free space on the file system of the data directory`,
  );
}
