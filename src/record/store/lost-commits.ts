/**
 * SQLite takes the first damaged frame of a write-ahead log (WAL) for its end, and says nothing. This looks for signs that the WAL went
 * on. The formats: https://www.sqlite.org/fileformat2.html#walformat and https://www.sqlite.org/walformat.html
 *
 * @module
 */

import { readSync, statSync } from "node:fs";
import { uptime } from "node:os";
import { withFile } from "../../system/replace-file.ts";
import { type DataPaths, fileBytes } from "./data-directory.ts";

const header = { bytes: 32, pageBytes: 8, salt: 16, checksum: 24 };
const frame = { bytes: 24, pagesAfterCommit: 4, salt: 8, checksum: 16 };
/** The WAL index has two copies of its header, in the byte order of the machine: little-endian on all that we run on. */
const index = { copyBytes: 48, frames: 16, salt: 32, copiedFrames: 96, bytes: 100 };
const magic = { littleEndian: 0x377f0682, bigEndian: 0x377f0683 };

interface WalScan {
  readonly salt: bigint;
  /** Frames up to the last commit that SQLite recovers. */
  readonly frames: number;
  /** Commits that end at or after the first damaged frame. */
  readonly commitsBeyond: number;
}

/**
 * Returns a report if the WAL that a crash has left lacks commits. No connection of this process may have the ledger open: closing a
 * file releases all locks that the process has on it. Throws what the file system throws.
 */
export function lostCommits({ ledger, wal }: DataPaths): string | undefined {
  const indexPath = `${ledger}-shm`;
  if ((fileBytes(ledger) ?? 0) === 0) return undefined;
  // The index is never synced, so after a power failure it may still count the frames of a WAL that a checkpoint has emptied.
  if (fileBytes(wal) === 0 && isFromBeforeBoot(indexPath)) return undefined;
  const known = readUnlessEmpty(indexPath, readIndex);
  const scan = readUnlessEmpty(wal, scanWal);
  const isShort =
    known !== undefined &&
    (scan === undefined
      ? known.frames > known.copied
      : known.salt === scan.salt && known.frames > scan.frames);
  // One commit beyond is what a crash in the middle of a write leaves.
  if (!isShort && (scan?.commitsBeyond ?? 0) < 2) return undefined;
  return (
    `${wal} is damaged, cut short or missing, and its newest commits are lost; unless the machine has lost power, which also takes ` +
    "commits that nobody was told of, acknowledged entries may be missing: compare with your clients or a backup, and check the disk"
  );
}

/**
 * Tells if the WAL has an intact header and bytes after it. SQLite recovers nothing from any other, such as the header alone that a
 * crash before the first frame leaves. With `readonly_shm` it retries such a WAL for 10 s, and fails with SQLITE_PROTOCOL.
 */
export function mayHaveFrames(wal: string): boolean {
  return (fileBytes(wal) ?? 0) > header.bytes && withFile(wal, "r", readHeader) !== undefined;
}

function isFromBeforeBoot(path: string): boolean {
  return (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) < Date.now() - 1000 * uptime();
}

function readUnlessEmpty<T>(path: string, read: (descriptor: number) => T): T | undefined {
  return (fileBytes(path) ?? 0) === 0 ? undefined : withFile(path, "r", read);
}

/** The index is written after each commit, so it knows how many frames there were. */
function readIndex(descriptor: number): { salt: bigint; frames: number; copied: number } | undefined {
  const bytes = Buffer.alloc(index.bytes);
  readSync(descriptor, bytes, 0, index.bytes, 0);
  if (bytes.compare(bytes, index.copyBytes, 2 * index.copyBytes, 0, index.copyBytes) !== 0) return undefined;
  return {
    salt: bytes.readBigUInt64BE(index.salt),
    frames: bytes.readUInt32LE(index.frames),
    copied: bytes.readUInt32LE(index.copiedFrames),
  };
}

/** Returns undefined if it is damaged. */
function readHeader(descriptor: number): { first: DataView; checksum: WalChecksum } | undefined {
  const first = new DataView(new ArrayBuffer(header.bytes));
  readSync(descriptor, first, 0, header.bytes, 0);
  const checksum = new WalChecksum(first.getUint32(0) !== magic.bigEndian);
  checksum.add(first, 0, header.checksum);
  const hasMagic = Object.values(magic).includes(first.getUint32(0));
  return hasMagic && checksum.isAt(first, header.checksum) ? { first, checksum } : undefined;
}

/** Returns undefined if the header is damaged. */
function scanWal(descriptor: number): WalScan | undefined {
  const intact = readHeader(descriptor);
  if (intact === undefined) return undefined;
  const { first, checksum } = intact;
  const salt = first.getBigUint64(header.salt);
  const view = new DataView(new ArrayBuffer(frame.bytes + first.getUint32(header.pageBytes)));
  const { byteLength } = view;
  let [frames, commitsBeyond, isIntact] = [0, 0, true];
  for (
    let count = 0;
    readSync(descriptor, view, 0, byteLength, header.bytes + count * byteLength) === byteLength;
  ) {
    count += 1;
    // Frames with another salt are from before the WAL began anew.
    const isCurrent = view.getBigUint64(frame.salt) === salt;
    if (isIntact) {
      checksum.add(view, 0, frame.salt);
      checksum.add(view, frame.bytes, byteLength);
      isIntact = isCurrent && checksum.isAt(view, frame.checksum);
    }
    if (!isCurrent || view.getUint32(frame.pagesAfterCommit) === 0) continue;
    if (isIntact) frames = count;
    else commitsBeyond += 1;
  }
  return { salt, frames, commitsBeyond };
}

/** The running checksum over the header and all frames. */
class WalChecksum {
  readonly #isLittleEndian: boolean;
  #first = 0;
  #second = 0;

  constructor(isLittleEndian: boolean) {
    this.#isLittleEndian = isLittleEndian;
  }

  add(view: DataView, start: number, end: number): void {
    for (let at = start; at < end; at += 8) {
      this.#first = (this.#first + view.getInt32(at, this.#isLittleEndian) + this.#second) | 0;
      this.#second = (this.#second + view.getInt32(at + 4, this.#isLittleEndian) + this.#first) | 0;
    }
  }

  isAt(view: DataView, at: number): boolean {
    return view.getInt32(at) === this.#first && view.getInt32(at + 4) === this.#second;
  }
}
