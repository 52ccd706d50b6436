/**
 * How much of its disk the ledger file can still use, and how much of that is the reserve for erasure.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { fileBytes } from "../data-directory.ts";
import { queryOnce } from "../sqlite-failure.ts";
import { freeBytes } from "./free-bytes.ts";

const mebibyte = 1024 * 1024;

/** Each half of the reserve is this share of what the ledger has and could still take, and at most `bytesMax`. */
const half = { share: 1 / 16, bytesMax: 32 * mebibyte };
/** The pages of tables that a small transaction writes to the write-ahead log. */
export const transactionBytesMin: number = 48 * 1024;

/** All in bytes. */
export interface DiskSpace {
  /** Free on the file system, less what the next checkpoint adds to the file. Negative if that checkpoint does not fit. */
  readonly unclaimed: number;
  /** What is free once the write-ahead log is empty. */
  readonly outside: number;
  readonly freePages: number;
  readonly usedPages: number;
  /** The half of the reserve for erasure records, tombstones and merges. Free pages count towards it. */
  readonly forGrowth: number;
  /** The half for the write-ahead log, through which erased pages are zeroed. It must be outside the file. */
  readonly forLog: number;
}

/** Throws what SQLite and the system throw. */
export function measureSpace(db: Database): DiskSpace {
  const pragma = (name: string): number => Number(queryOnce(db, `PRAGMA ${name}`)[0]?.[0]);
  const pageBytes = pragma("page_size");
  const [pages, freePages] = [pragma("page_count") * pageBytes, pragma("freelist_count") * pageBytes];
  const unclaimed = freeBytes(db.filename) - Math.max(0, pages - (fileBytes(db.filename) ?? 0));
  const outside = unclaimed < 0 ? unclaimed : unclaimed + (fileBytes(`${db.filename}-wal`) ?? 0);
  const share = Math.min(half.bytesMax, Math.ceil(half.share * (pages + outside)));
  const forLog = Math.max(share, 2 * transactionBytesMin);
  return { unclaimed, outside, freePages, usedPages: pages - freePages, forGrowth: share, forLog };
}

/** Returns the space with enough reserve to zero so many bytes in one transaction. */
export function ableToDelete(space: DiskSpace, bytes: number): DiskSpace {
  return { ...space, forLog: Math.max(space.forLog, Math.ceil(1.02 * bytes) + 2 * transactionBytesMin) };
}

/** Returns by how much the pages in use can grow and leave the room for the write-ahead log. */
export function growable({ outside, forLog, freePages }: DiskSpace): number {
  return Math.max(0, outside - forLog) + freePages;
}

/** Returns by how much they can grow and leave all of the reserve. */
export function spare(space: DiskSpace): number {
  return growable(space) - space.forGrowth;
}

/** Returns the free bytes and the reserve in words, and what makes room for `bytes` more. */
export function shortageText(space: DiskSpace, bytes: number): string {
  const { outside, freePages, forGrowth, forLog } = space;
  const missing = forLog + forGrowth + 2 * bytes - outside - Math.min(freePages, forGrowth + bytes);
  // The reserve grows with the disk.
  const wanted = Math.max(1, Math.ceil(missing / (1 - 2 * half.share) / mebibyte));
  const state = `${Math.max(0, outside)} bytes are free, and ${freePages} inside the ledger file; the reserve for erasure is ${forGrowth + forLog} bytes`;
  const freeing = `free space on the file system of the data directory (at least ${wanted} MiB)`;
  return outside < 2 * transactionBytesMin
    ? `${state}; erasure has no room either, so ${freeing} or enlarge it`
    : `${state}; ${freeing}, or erase large contexts`;
}
