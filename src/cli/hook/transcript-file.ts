import { isUtf8 } from "node:buffer";
import { hash } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { readJsonRecords } from "../import/read/json-records.ts";
import { recordLengthMax, type SourceRecord } from "../import/read/record.ts";
import { isPacked } from "./transcript-paths.ts";

/** Whole lines, and the offset after them. */
export interface Slice {
  /** Their lines count from the beginning of the slice. */
  readonly records: readonly SourceRecord[];
  readonly end: number;
  readonly lineBreaks: number;
}

export const badLine = {
  name: "bad-line",
  message: "the line is not JSON, so it is stored as text and is no message",
};
export const unfinishedLine = {
  name: "unfinished-line",
  message: "the last line is incomplete, and is left for a later run",
};

const lineFeed = 0x0a;
const textsBytes = 256 * 1024;
const sampleBytes = 64 * 1024;

/** A file of JSON Lines that an agent may be writing. */
export class TranscriptFile implements Disposable {
  readonly #descriptor: number;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** The offsets in a packed transcript are those of its unpacked lines. */
  static async open(path: string): Promise<TranscriptFile> {
    return new TranscriptFile(
      isPacked(path) ? await (await import("./unpack.ts")).unpack(path) : openSync(path, "r"),
    );
  }

  /** Returns the number of the line at an offset, from 1. */
  lineAt(offset: number): number {
    let line = 1;
    for (let start = 0; start < offset; start += textsBytes) {
      const bytes = this.#read(start, Math.min(textsBytes, offset - start));
      for (let at = bytes.indexOf(lineFeed); at !== -1; at = bytes.indexOf(lineFeed, at + 1)) line += 1;
    }
    return line;
  }

  hasTextAt(offset: number): boolean {
    return this.#read(offset, sampleBytes).toString().trim() !== "";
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
    const texts = bytes.toString("utf8", 0, whole).split("\n");
    for (const [index, text] of texts.entries()) {
      const line = index + 1;
      records.push(...((await recordsOf(text, line)) ?? [{ line, json: unreadable(text), notice: badLine }]));
    }
    const rest = isAtEnd ? bytes.toString("utf8", whole) : "";
    const last = rest.trimEnd().endsWith("}") ? await recordsOf(rest, texts.length) : undefined;
    const lineBreaks = texts.length - 1;
    if (last === undefined) return { records, end: start + whole, lineBreaks };
    return { records: [...records, ...last], end: start + bytes.length, lineBreaks };
  }

  /** Yields the records from the first on. `onUnfinished` gets the number of a half-written last line. */
  async *records(onUnfinished?: (line: number) => Promise<void>): AsyncGenerator<SourceRecord, void> {
    let [start, linesBefore] = [0, 0];
    for (;;) {
      // Most callers need only the first records.
      const { records, end, lineBreaks } = await this.slice(start, Math.min(1024 + start, textsBytes));
      if (end === start) break;
      for (const record of records) yield { ...record, line: linesBefore + record.line };
      start = end;
      linesBefore += lineBreaks;
    }
    if (this.hasTextAt(start)) await onUnfinished?.(linesBefore + 1);
  }

  /** Yields the lines unchecked, which is much quicker than `records`. */
  *texts(offset = 0): Generator<string, void> {
    for (let start = offset; ;) {
      const { bytes, whole, isAtEnd } = this.#readLines(start, textsBytes);
      yield* bytes
        .toString("utf8", 0, isAtEnd ? bytes.length : whole)
        .split("\n")
        .filter((text) => text !== "");
      if (isAtEnd) return;
      start += whole;
    }
  }

  /** Returns the number of the first line that is JSON in another encoding. Other lines may have been cut within a character. */
  async firstRecordNotUtf8(): Promise<number | undefined> {
    for (let start = 0; ;) {
      const { bytes, whole, isAtEnd } = this.#readLines(start, textsBytes);
      const lines = isAtEnd ? bytes : bytes.subarray(0, whole);
      for (const [index, text] of isUtf8(lines) ? [] : lines.toString("latin1").split("\n").entries())
        if (!isUtf8(Buffer.from(text, "latin1")) && (await recordsOf(text, 0)) !== undefined)
          return this.lineAt(start) + index;
      if (isAtEnd) return undefined;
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
async function recordsOf(text: string, line: number): Promise<SourceRecord[] | undefined> {
  return await Array.fromAsync(readJsonRecords([text], false), (record) => ({ ...record, line })).catch(
    () => undefined,
  );
}
