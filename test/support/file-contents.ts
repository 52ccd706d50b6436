/**
 * Searches the files of a data directory, also inside compressed blocks. No table is read, so the search reaches free pages, unused
 * bytes and old pages of the write-ahead log. Formats: https://www.sqlite.org/fileformat2.html and RFC 8878.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const pageBytes = 4096;
const wal = { headerBytes: 32, frameHeaderBytes: 24 } as const;
const zstdMagic = Buffer.of(0x28, 0xb5, 0x2f, 0xfd);
/** So many native searches are still faster than one pass in JavaScript. */
const singleSearchesMax = 100;

/** Returns the page that a number in the page under search stands for. */
type PageLookup = (number: number) => Buffer | undefined;

/** Returns the bytes of each file, followed by the contents of its zstd frames. Takes the POSIX locks of this process off the files. */
export function fileContents(directory: string): Map<string, Buffer> {
  const files = readFiles(directory);
  return new Map(
    Array.from(files, ([name, bytes]) => {
      const ledger = files.get(name.replace(/-wal$/, "")) ?? Buffer.alloc(0);
      const pages = name.endsWith("-wal") ? walPages(bytes, ledger) : filePages(bytes);
      const frames = pages.flatMap(([page, lookup]) => framesIn(page, lookup));
      return [name, Buffer.concat([bytes, ...frames])];
    }),
  );
}

/** Returns the files of a data directory that have one of these texts. */
export function filesWith(directory: string, ...texts: readonly string[]): string[] {
  return [...fileContents(directory)].flatMap(([name, bytes]) =>
    texts.some((text) => bytes.includes(text)) ? [name] : [],
  );
}

/** Returns the patterns that occur in `contents`. Each has at least 6 bytes. */
export function patternsIn(contents: Iterable<Buffer>, patterns: readonly Buffer[]): Buffer[] {
  if (patterns.length > singleSearchesMax) return patternsInOnePass(contents, patterns);
  const all = [...contents];
  return patterns.filter((pattern) => all.some((bytes) => bytes.includes(pattern)));
}

function patternsInOnePass(contents: Iterable<Buffer>, patterns: readonly Buffer[]): Buffer[] {
  const slotOf = (bytes: Buffer, at: number): number =>
    Math.imul(bytes.readInt32LE(at) ^ Math.imul(bytes.readUInt16LE(at + 4), 0x85ebca6b), 0x9e3779b1) >>> 10;
  const bySlot = Map.groupBy(patterns, (pattern) => slotOf(pattern, 0));
  const isUsed = new Uint8Array(2 ** 22);
  for (const slot of bySlot.keys()) isUsed[slot] = 1;
  const found = new Set<Buffer>();
  for (const bytes of contents) {
    for (let at = 0; at + 6 <= bytes.length; at += 1) {
      const slot = slotOf(bytes, at);
      if (isUsed[slot] === 0) continue;
      for (const pattern of bySlot.get(slot) ?? [])
        if (pattern.every((byte, index) => byte === bytes[at + index])) found.add(pattern);
    }
  }
  return [...found];
}

/** Returns the files as they are. Those that a running server deletes meanwhile are left out. */
export function readFiles(directory: string): Map<string, Buffer> {
  const files = new Map<string, Buffer>();
  for (const name of readdirSync(directory)) {
    try {
      files.set(name, readFileSync(join(directory, name)));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }
  return files;
}

function pageOf(file: Buffer, number: number): Buffer | undefined {
  const start = pageBytes * (number - 1);
  return number >= 1 && start < file.length ? file.subarray(start, start + pageBytes) : undefined;
}

function filePages(file: Buffer): [Buffer, PageLookup][] {
  const lookup: PageLookup = (number) => pageOf(file, number);
  return Array.from({ length: Math.ceil(file.length / pageBytes) }, (_, index) => [
    lookup(index + 1) as Buffer,
    lookup,
  ]);
}

/** A number stands for the newest version of its page at the end of the same commit. */
function walPages(log: Buffer, ledger: Buffer): [Buffer, PageLookup][] {
  const frameBytes = wal.frameHeaderBytes + pageBytes;
  const pageAt = (at: number): Buffer => log.subarray(at + wal.frameHeaderBytes, at + frameBytes);
  const offsets: number[] = [];
  for (let at = wal.headerBytes; at + frameBytes <= log.length; at += frameBytes) offsets.push(at);
  const versions = Map.groupBy(offsets, (at) => log.readUInt32BE(at));
  const commitEnds = offsets.filter((at) => log.readUInt32BE(at + 4) !== 0);
  return offsets.map((at) => [
    pageAt(at),
    (number) => {
      const end = commitEnds.find((commitEnd) => commitEnd >= at) ?? Infinity;
      const version = versions.get(number)?.findLast((offset) => offset <= end);
      return version === undefined ? pageOf(ledger, number) : pageAt(version);
    },
  ]);
}

/** Returns the contents of the frames that begin in a page. */
function framesIn(page: Buffer, lookup: PageLookup): Buffer[] {
  const contents: Buffer[] = [];
  for (let at = page.indexOf(0x28); at >= 0; at = page.indexOf(0x28, at + 1)) {
    for (const pieces of continuations(page, at, lookup)) {
      const content = decompress(pieces);
      // A wrong continuation may decompress too.
      if (content !== undefined && contents.at(-1)?.equals(content) !== true) contents.push(content);
    }
  }
  return contents;
}

/**
 * Yields the ways in which a value may go on from `start`: to the end of an overflow page, which begins with the number of the next, or
 * to the end of a cell, which ends with that number.
 */
function* continuations(page: Buffer, start: number, lookup: PageLookup): Generator<Iterator<Buffer>> {
  const matching = zstdMagic.findIndex((byte, index) => page[start + index] !== byte);
  const endMax = matching === -1 ? page.length : start + matching;
  if (endMax === page.length && page.length >= 4)
    yield chain(page.subarray(start), page.readUInt32BE(0), lookup);
  for (let end = start + 1; end <= Math.min(endMax, page.length - 4); end += 1) {
    const next = page.readUInt32BE(end);
    if (next > 1 && next < 2 ** 24 && lookup(next) !== undefined)
      yield chain(page.subarray(start, end), next, lookup);
  }
}

function* chain(first: Buffer, next: number, lookup: PageLookup): Generator<Buffer> {
  yield first;
  for (let page = lookup(next); page?.length === pageBytes; page = lookup(page.readUInt32BE(0)))
    yield page.subarray(4);
}

/** Returns the content of the frame that the pieces begin with, if they do. */
function decompress(pieces: Iterator<Buffer>): Buffer | undefined {
  let bytes: Buffer = Buffer.alloc(0);
  const has = (length: number): boolean => {
    const parts = [bytes];
    for (let size = bytes.length; size < length; size += parts.at(-1)?.length ?? 0) {
      const piece = pieces.next();
      if (piece.done === true) return false;
      parts.push(piece.value);
    }
    if (parts.length > 1) bytes = Buffer.concat(parts);
    return true;
  };
  if (!has(5) || !bytes.subarray(0, 4).equals(zstdMagic)) return undefined;
  const descriptor = bytes.readUInt8(4);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  let end =
    (isSingleSegment ? 5 : 6) + (descriptor >> 6 === 0 ? Number(isSingleSegment) : 2 ** (descriptor >> 6));
  // An entry has a few blocks of 128 KiB at most; the limit ends a chain that is a circle.
  for (let blocks = 0, isLast = false; !isLast; blocks += 1) {
    if (blocks > 256 || !has(end + 3)) return undefined;
    const header = bytes.readUIntLE(end, 3);
    const isRun = ((header >> 1) & 3) === 1;
    isLast = (header & 1) === 1;
    end += 3 + (isRun ? 1 : header >> 3);
  }
  try {
    return has(end) ? Bun.zstdDecompressSync(bytes.subarray(0, end)) : undefined;
  } catch {
    return undefined;
  }
}
