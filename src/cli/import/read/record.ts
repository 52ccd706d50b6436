/** One value of a JSON input, or one row of CSV. */
export interface SourceRecord {
  /** The line on which the record begins, from 1. */
  readonly line: number;
  /** Valid JSON without white space between its tokens. */
  readonly json: string;
  /** The record with its cells as they are written, if that differs. Version 0.3.0 stored this, and named the source after it. */
  readonly formerJson?: string;
  /** True for a row of CSV. */
  readonly isRow?: boolean;
  /** What the user should know about the record. */
  readonly notice?: Notice;
  /** Why sums would misread a number of the input. The columns of a chat table have their own rules. */
  readonly numberDoubt?: string;
  /** True for a row that adds up others, or repeats the header. */
  readonly isLeftOut?: boolean;
  /** Of the first row: the first cell of a title above the header, if that has several. */
  readonly titleCell?: string;
}

export interface Notice {
  readonly name: string;
  readonly message: string;
}

/** In characters. A record is held whole, so this bounds the memory of an import. */
export const recordLengthMax = 128 * 1024 * 1024;

export const parquetRemedy = "Parquet cannot be imported, so export the data as JSONL or CSV";

/** A fault at a line of the input. */
export class LineError extends Error {
  override readonly name = "LineError";

  constructor(
    readonly line: number,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

export function recordTooLong(line: number, lengthMax: number): LineError {
  return new LineError(line, `the record is longer than ${lengthMax} characters; divide it into several`);
}
