import { hash } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { readJsonRecords } from "../import/read/json-records.ts";
import { recordLengthMax, type SourceRecord } from "../import/read/record.ts";

/** Whole lines, and the offset after them. */
export interface Slice {
  readonly records: readonly SourceRecord[];
  readonly end: number;
}

const lineFeed = 0x0a;
const textsBytes = 256 * 1024;
const sampleBytes = 64 * 1024;

/** A file of JSON Lines that an agent may be writing. */
export class TranscriptFile implements Disposable {
  readonly #descriptor: number;

  constructor(path: string) {
    this.#descriptor = openSync(path, "r");
  }

  /** Returns a digest that changes if the file is replaced, or rewritten near its beginning or before `end`. */
  digestBefore(end: number): string {
    const length = Math.min(end, sampleBytes);
    const samples = Buffer.concat([this.#read(0, length), this.#read(end - length, length)]);
    return `${fstatSync(this.#descriptor).ino}:${hash("sha256", samples)}`;
  }

  /** Reads about `length` bytes of lines, or one longer line. A half-written last line is left for later. */
  async slice(start: number, length: number): Promise<Slice> {
    const { bytes, whole, isAtEnd } = this.#readLines(start, length);
    const records: SourceRecord[] = [];
    for (const text of bytes.toString("utf8", 0, whole).split("\n"))
      records.push(...((await recordsOf(text)) ?? [{ line: 1, json: unreadable(text) }]));
    const rest = isAtEnd ? bytes.toString("utf8", whole) : "";
    const last = rest.endsWith("}") ? await recordsOf(rest) : undefined;
    if (last === undefined) return { records, end: start + whole };
    return { records: [...records, ...last], end: start + bytes.length };
  }

  /** Yields the records from the first on. */
  async *records(): AsyncGenerator<SourceRecord, void> {
    for (let start = 0; ;) {
      const { records, end } = await this.slice(start, 1024);
      if (end === start) return;
      yield* records;
      start = end;
    }
  }

  /** Yields the lines unchecked, which is much quicker than `records`. */
  *texts(): Generator<string, void> {
    for (let start = 0; ;) {
      const { bytes, whole, isAtEnd } = this.#readLines(start, textsBytes);
      yield* bytes
        .toString("utf8", 0, isAtEnd ? bytes.length : whole)
        .split("\n")
        .filter((text) => text !== "");
      if (isAtEnd) return;
      start += whole;
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }

  /** The first `whole` bytes are complete lines. */
  #readLines(start: number, length: number): { bytes: Buffer; whole: number; isAtEnd: boolean } {
    let bytes = this.#read(start, length);
    while (bytes.length === length && !bytes.includes(lineFeed) && length < recordLengthMax) {
      length = Math.min(4 * length, recordLengthMax);
      bytes = this.#read(start, length);
    }
    const isAtEnd = bytes.length < length;
    // A line that is too long for one record is stored in pieces.
    return { bytes, whole: bytes.lastIndexOf(lineFeed) + 1 || (isAtEnd ? 0 : length), isAtEnd };
  }

  #read(start: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    return bytes.subarray(0, readSync(this.#descriptor, bytes, 0, length, start));
  }
}

/** Returns the record for a line that cannot be stored as it is, and must not hold up the later ones. */
export function unreadable(text: string): string {
  return JSON.stringify({ type: "unreadable", text });
}

/** Returns undefined for a line that is not JSON. */
async function recordsOf(line: string): Promise<SourceRecord[] | undefined> {
  return await Array.fromAsync(readJsonRecords([line], false)).catch(() => undefined);
}
