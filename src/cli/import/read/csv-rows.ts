import { CsvError, Parser } from "csv-parse";
import { parse } from "csv-parse/sync";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { countLineBreaks } from "../../../system/decode-text.ts";
import { LineError, recordLengthMax, recordTooLong } from "./record.ts";

export interface CsvRow {
  readonly line: number;
  readonly cells: readonly string[];
  /** The cells with the spaces before them, if those are removed. */
  readonly untrimmed?: readonly string[];
}

interface ParsedRow {
  readonly record: string[];
  readonly raw: string;
}

const quoteRemedy = 'end the cell with ", and write a quote inside it as ""';

/** Yields the rows that have a cell with text, from `firstLine` on. `isSpaced` removes spaces before cells. Throws {@link LineError}. */
export async function* readCsvRows(
  source: AsyncIterable<string>,
  delimiter: string,
  firstLine: number,
  isSpaced: boolean,
): AsyncGenerator<CsvRow, void> {
  const parsed: ParsedRow[] = [];
  const parser = new Parser({
    delimiter,
    record_delimiter: ["\r\n", "\n", "\r"],
    relax_column_count: true,
    relax_quotes: true,
    ltrim: isSpaced,
    raw: true,
    max_record_size: recordLengthMax,
    // A stream that fails drops the rows in its buffer, so they are collected here.
    on_record: (row) => {
      parsed.push(row as unknown as ParsedRow);
      return null;
    },
  });
  // The callbacks of write and end get the same error.
  parser.on("error", () => {});
  let line = 1;
  async function* rowsAfter(
    feed: (done: (error?: Error | null) => void) => void,
  ): AsyncGenerator<CsvRow, void> {
    const error = await new Promise<Error | null | undefined>(feed);
    for (const { record: cells, raw } of parsed.splice(0)) {
      if (line >= firstLine && cells.some((cell) => cell.trim() !== "")) {
        checkQuotes({ line, cells }, raw);
        yield isSpaced
          ? { line, cells, untrimmed: untrimmedCells(raw, delimiter) ?? cells }
          : { line, cells };
      }
      line += cells.reduce((sum, cell) => sum + countLineBreaks(cell), 1);
    }
    if (error) throw explain(error, line);
  }
  for await (const text of paddedOnFailure(source)) yield* rowsAfter((done) => parser.write(text, done));
  yield* rowsAfter((done) => parser.end(done));
}

function untrimmedCells(raw: string, delimiter: string): string[] | undefined {
  const row = raw.replace(/^[\r\n]+/, "").replace(/\r?\n$|\r$/, "");
  if (!row.includes('"')) return row.split(delimiter);
  return unlessThrown(() => parse(row, { delimiter, relax_quotes: true, relax_column_count: true })[0]);
}

/** The parser looks a few characters ahead, so it would hold back the last whole row before a failure. */
async function* paddedOnFailure(source: AsyncIterable<string>): AsyncGenerator<string, void> {
  try {
    yield* source;
  } catch (error) {
    yield "    ";
    throw error;
  }
}

/** `relax_quotes` accepts `5" disk`, but also quotes that leave the end of a cell in doubt. */
function checkQuotes({ line, cells }: CsvRow, raw: string): void {
  for (const [at, cell] of cells.entries()) {
    if (!/^"|^ +"[^"]*$/.test(cell) || raw.includes(`"${cell.replaceAll('"', '""')}"`)) continue;
    const fault = cell.startsWith('"')
      ? `text after its closing quote; ${quoteRemedy}`
      : "a space before its opening quote; remove the spaces after delimiters";
    throw new LineError(line, `cell ${at + 1} has ${fault}`);
  }
}

function explain(error: Error, line: number): LineError {
  const code = error instanceof CsvError ? error.code : undefined;
  if (code === "CSV_MAX_RECORD_SIZE") return recordTooLong(line, recordLengthMax);
  if (code === "CSV_QUOTE_NOT_CLOSED") return new LineError(line, `a quote is never closed; ${quoteRemedy}`);
  return new LineError(line, error.message);
}
