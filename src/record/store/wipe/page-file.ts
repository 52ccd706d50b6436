/**
 * The pages of the ledger file, read and written beside SQLite.
 *
 * @module
 */

import { closeSync, fstatSync, fsyncSync, openSync, readSync, writeSync } from "node:fs";
import { StoreError } from "../../ledger/store-port.ts";
import type { DataPaths } from "../data-directory.ts";

export interface Descriptors {
  readonly ledger: number;
  readonly wal: number;
  readonly walIndex: number;
}

/**
 * Closing any descriptor of a file takes all POSIX locks of the process off it, also SQLite's. So these belong to the thread that
 * outlives all connections, and not to the writer's.
 */
export class OpenFiles {
  readonly #opened = new Map<string, number>();

  /** Opens those that are not open yet. Throws what the system throws. */
  descriptors({ ledger, wal }: DataPaths): Descriptors {
    const open = (path: string, flags: string): number =>
      this.#opened.getOrInsertComputed(path, () => openSync(path, flags));
    return { ledger: open(ledger, "r+"), wal: open(wal, "r+"), walIndex: open(`${ledger}-shm`, "r") };
  }

  /** Only once no connection is open. */
  close(): void {
    for (const descriptor of this.#opened.values()) closeSync(descriptor);
    this.#opened.clear();
  }
}

/** Pages are numbered from 1. Methods throw what the system throws. */
export class PageFile {
  /** SQLite keeps nothing on this page, and Windows does not let it be read. */
  readonly lockPage: number;
  readonly #descriptor: number;
  readonly #pageBytes: number;
  /** The usable part of a page. The SQLite of macOS reserves the last 12 bytes of each, which hold no data. */
  readonly #page: Buffer;
  #isSynced = true;

  /** Throws StoreError if another program has given the file pages of a form that this one does not write. */
  constructor(descriptor: number) {
    // https://www.sqlite.org/fileformat2.html#the_database_header
    const header = Buffer.alloc(100);
    readSync(descriptor, header, 0, header.length, 0);
    if (header.readUInt32BE(52) !== 0)
      throw new StoreError(
        "io",
        "Cannot wipe the ledger file: another program has given it auto_vacuum; move the ledger to a new directory with `copy`",
      );
    const size = header.readUInt16BE(16);
    this.#descriptor = descriptor;
    this.#pageBytes = size === 1 ? 65_536 : size;
    this.#page = Buffer.alloc(this.#pageBytes - header.readUInt8(20));
    this.lockPage = 2 ** 30 / this.#pageBytes + 1;
  }

  count(): number {
    return Math.floor(fstatSync(this.#descriptor).size / this.#pageBytes);
  }

  /** Returns the usable part of a page. The result is valid until the next call. */
  read(number: number): Buffer {
    const { length } = this.#page;
    if (readSync(this.#descriptor, this.#page, 0, length, (number - 1) * this.#pageBytes) !== length)
      throw new Error(`page ${number} is cut short`);
    return this.#page;
  }

  /** Only unused bytes may differ from what is there, so that any part of this write may be lost. */
  write(number: number, page: Buffer): void {
    this.#isSynced = false;
    if (writeSync(this.#descriptor, page, 0, page.length, (number - 1) * this.#pageBytes) !== page.length)
      throw new Error(`page ${number} was written in part`);
  }

  sync(): void {
    if (!this.#isSynced) fsyncSync(this.#descriptor);
    this.#isSynced = true;
  }
}
