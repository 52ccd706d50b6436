/**
 * Turns the rows of CSV into JSON objects whose values are all text.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import type { ImportOptions } from "../grammar.ts";
import { chatHeaderBelowTitle, checkSecondRow, joinedHeader } from "./csv-header.ts";
import { DecimalCheck, withDecimalPoint } from "./csv-numbers.ts";
import { type CsvRow, readCsvRows } from "./csv-rows.ts";
import { repeatedNameNotice, WidthCheck, widthOf } from "./csv-widths.ts";
import { peek, type Peeked } from "./peek.ts";
import { countLineBreaks } from "../../../system/decode-text.ts";
import { LineError, type Notice, type SourceRecord } from "./record.ts";

/** Of two that fit equally well, the earlier is less likely to be part of a cell. */
const delimiters = ["\t", ";", ",", "|"];
const sampleLines = 20;
/** How far a decimal comma is looked for after a number like `1.250`, before anything is stored. */
const decimalRowsMax = 1000;
const sampleLengthMax = 1024 * 1024;

/** Gets a text that begins with its lines. */
export type OnIrregular = (notice: Notice) => Promise<void>;

/** Throws {@link LineError}. */
export async function* readCsvRecords(
  source: AsyncIterable<string>,
  options: ImportOptions,
  onIrregular: OnIrregular | undefined,
): AsyncGenerator<SourceRecord, void> {
  const { headerLine } = options;
  let sample = "";
  let lines = 0;
  const { all } = await peek(source, (text) => {
    sample += text;
    lines += countLineBreaks(text);
    return lines > sampleLines + (headerLine ?? 0) || sample.length > sampleLengthMax;
  });
  const declared = /^"?sep=([^\r\n"])"?[,;\t]*[\r\n]/i.exec(sample)?.[1];
  const topLine = declared === undefined ? 1 : 2;
  const titled =
    (headerLine ?? options.headerRows) === undefined ? chatHeaderBelowTitle(sample, topLine) : undefined;
  // A title of several cells is a valid header, under which an earlier import may have stored the rows.
  const skipsTitle = titled?.titleCells === 1;
  const firstLine = Math.max(headerLine ?? (skipsTitle ? titled.line : 1), topLine);
  const sampled = linesOf(sample, firstLine);
  const delimiter = options.delimiter ?? declared ?? guessDelimiter(sampled);
  const rows = readCsvRows(all, delimiter, firstLine, isSpaced(sampled, delimiter));
  yield* recordsOf(rows, delimiter, options, skipsTitle ? undefined : titled?.line, onIrregular);
}

async function* recordsOf(
  rows: AsyncIterable<CsvRow>,
  delimiter: string,
  { headerLine, headerRows, decimal }: ImportOptions,
  likelyHeaderLine: number | undefined,
  onIrregular: OnIrregular | undefined,
): AsyncGenerator<SourceRecord, void> {
  const headerSize = headerLine === 0 ? 0 : (headerRows ?? 1);
  const decimals = decimal === undefined ? new DecimalCheck(delimiter) : undefined;
  const { head, all } = await peekRows(rows, headerSize, decimals);
  const header = head.slice(0, headerSize);
  const names = joinedHeader(header);
  const columns = new Columns(names);
  const formerColumns = new Columns(
    joinedHeader(header.map(({ line, cells, untrimmed = cells }) => ({ line, cells: untrimmed }))),
  );
  const [first] = header;
  const mayBeTitle =
    first !== undefined && widthOf(first.cells) === 1 && (headerLine ?? headerRows) === undefined;
  let doubt: string | undefined;
  if (likelyHeaderLine !== undefined)
    doubt = `line ${likelyHeaderLine} looks like the header of a chat table, below a title; give --header-line ${likelyHeaderLine}`;
  else if (headerSize === 1 && headerRows === undefined && !mayBeTitle)
    doubt = checkSecondRow(head.slice(0, sampleLines));
  // Below a doubtful header, its notice tells the cause.
  const widths = new WidthCheck(doubt === undefined ? names : [], head.slice(headerSize), delimiter);
  const repeated = doubt === undefined ? repeatedNameNotice(names, first?.line ?? 0) : undefined;
  if (repeated !== undefined) await onIrregular?.(repeated);
  for await (const row of all) {
    if (header.includes(row)) continue;
    const { line, cells, untrimmed } = row;
    if (mayBeTitle && widthOf(cells) > 1)
      throw new LineError(
        line,
        `the row has ${widthOf(cells)} cells, but line ${first.line} names one column; if that is a title, give the line of the header with --header-line`,
      );
    decimals?.see(row);
    const irregular = widths.see(row);
    if (irregular !== undefined) await onIrregular?.(irregular);
    const json = columns.objectOf(decimal === "comma" ? cells.map(withDecimalPoint) : cells);
    const formerJson =
      untrimmed === undefined && decimal !== "comma" ? json : formerColumns.objectOf(untrimmed ?? cells);
    const notice =
      row === head[1] && doubt !== undefined
        ? { name: "header", message: doubt }
        : (decimals?.noticeAt(line) ?? totalNotice(row));
    yield { line, json, isRow: true, ...(formerJson !== json && { formerJson }), ...(notice && { notice }) };
  }
  for (const total of widths.totals()) await onIrregular?.(total);
}

/** Reads the header and the first records. Throws {@link LineError} if their numbers are ambiguous. */
async function peekRows(
  rows: AsyncIterable<CsvRow>,
  headerSize: number,
  decimals: DecimalCheck | undefined,
): Promise<Peeked<CsvRow>> {
  let [count, length] = [0, 0];
  return await peek(rows, (row) => {
    count += 1;
    length += row.cells.reduce((sum, cell) => sum + cell.length, 0);
    if (count <= headerSize) return false;
    decimals?.see(row);
    return length > sampleLengthMax || count >= (decimals?.isInDoubt === true ? decimalRowsMax : sampleLines);
  });
}

function totalNotice({ cells }: CsvRow): SourceRecord["notice"] {
  const label = cells.find((cell) => cell.trim() !== "")?.trim() ?? "";
  if (!/^(?:(?:grand |sub)?totals?|sum|summe|gesamt):?$/i.test(label)) return undefined;
  const message = `the row ${quote(label)} is stored like the others; if it adds them up, erase it, or sums count them twice`;
  return { name: "total", message };
}

/** Returns the first lines that are not blank, with `x` in the place of each quoted cell. */
function linesOf(sample: string, firstLine: number): string[] {
  return sample
    .replaceAll(
      /(?<=^|[\t;,|\r\n] ?)"[^"]*(?:""[^"]*)*"/g,
      (cell) => `x${"\n".repeat(countLineBreaks(cell))}`,
    )
    .split(/\r\n?|\n/)
    .slice(firstLine - 1)
    .filter((line) => line.trim() !== "")
    .slice(0, sampleLines);
}

/** Tells if a space follows every delimiter: in the header, or in a first record that has several. */
function isSpaced(lines: readonly string[], delimiter: string): boolean {
  const hasSpaces = (line: string, at: number): boolean => {
    const cells = line
      .split(delimiter)
      .slice(1)
      .filter((cell) => cell !== "");
    return cells.length > at && cells.every((cell) => cell.startsWith(" "));
  };
  return delimiter.trim() !== "" && lines.slice(0, 2).some(hasSpaces);
}

/** Prefers a delimiter of the header, and then the one of which most rows have as many as the first row with it. */
function guessDelimiter(lines: readonly string[]): string {
  const fits = delimiters.map((delimiter) => {
    const counts = lines.map((line) => line.split(delimiter).length - 1);
    const first = counts.find((count) => count > 0);
    const rows = counts.filter((count) => count === first).length;
    return { delimiter, inHeader: Math.sign(counts[0] ?? 0), rows, cells: first ?? 0 };
  });
  const [best] = fits.toSorted((a, b) => b.inHeader - a.inHeader || b.rows - a.rows || b.cells - a.cells);
  return best !== undefined && (best.inHeader > 0 || best.rows > 1) ? best.delimiter : ",";
}

/** Gives every column a name of its own: `name_2` for a repeated one, `column_3` for a missing one. */
class Columns {
  readonly #header: readonly string[];
  readonly #taken: Set<string>;
  /** The last number that was tried after each name. */
  readonly #suffixes = new Map<string, number>();
  /** As JSON. */
  readonly #names: string[] = [];

  constructor(header: readonly string[]) {
    this.#header = header.map((name) => name.trim());
    this.#taken = new Set(this.#header);
  }

  /** Empty cells of columns without a name are left out. */
  objectOf(cells: readonly string[]): string {
    while (this.#names.length < cells.length) this.#names.push(JSON.stringify(this.#nextName()));
    const members = cells.flatMap((cell, at) =>
      cell === "" && !this.#header[at] ? [] : `${this.#names[at]}:${JSON.stringify(cell)}`,
    );
    return `{${members.join(",")}}`;
  }

  #nextName(): string {
    const given = this.#header[this.#names.length];
    const base = given || `column_${this.#names.length + 1}`;
    let [name, suffix] = [base, this.#suffixes.get(base) ?? 1];
    if (!given || this.#suffixes.has(base))
      while (this.#taken.has(name)) {
        suffix += 1;
        name = `${base}_${suffix}`;
      }
    this.#suffixes.set(base, suffix);
    this.#taken.add(name);
    return name;
  }
}
