/**
 * Turns the rows of CSV into JSON objects whose values are all text.
 *
 * @module
 */

import { countLineBreaks } from "../../../system/decode-text.ts";
import type { ImportOptions } from "../grammar.ts";
import { widthOf } from "./csv-cells.ts";
import { type Dialect, dialectOf, sampleLines, titleLinesMax } from "./csv-dialect.ts";
import { checkSecondRow, joinedHeader, repeatedNameNotice } from "./csv-header.ts";
import { DecimalCheck, withDecimalPoint } from "./csv-numbers.ts";
import { type CsvRow, readCsvRows } from "./csv-rows.ts";
import { TotalsCheck } from "./csv-totals.ts";
import { WidthCheck } from "./csv-widths.ts";
import { peek } from "./peek.ts";
import { LineError, type SourceRecord } from "./record.ts";

const sampleLengthMax = 1024 * 1024;

/** Throws {@link LineError}. */
export async function* readCsvRecords(
  source: AsyncIterable<string>,
  options: ImportOptions,
): AsyncGenerator<SourceRecord, void> {
  let sample = "";
  let lines = 0;
  const { all } = await peek(source, (text) => {
    sample += text;
    lines += countLineBreaks(text);
    return lines > sampleLines + (options.headerLine ?? titleLinesMax) || sample.length > sampleLengthMax;
  });
  const dialect = dialectOf(sample, options);
  yield* recordsOf(
    readCsvRows(all, dialect.delimiter, dialect.firstLine, dialect.isSpaced),
    dialect,
    options,
  );
}

async function* recordsOf(
  rows: AsyncIterable<CsvRow>,
  { delimiter, titleCell }: Dialect,
  { headerLine, headerRows, decimal, shape }: ImportOptions,
): AsyncGenerator<SourceRecord, void> {
  const headerSize = headerLine === 0 ? 0 : (headerRows ?? 1);
  let [count, length] = [0, 0];
  const { head, all } = await peek(rows, ({ cells }) => {
    count += 1;
    length += cells.reduce((sum, cell) => sum + cell.length, 0);
    return count > headerSize && (length > sampleLengthMax || count >= sampleLines);
  });
  const header = head.slice(0, headerSize);
  const names = joinedHeader(header);
  const columns = new Columns(names);
  const formerColumns = new Columns(
    joinedHeader(header.map(({ line, cells, untrimmed = cells }) => ({ line, cells: untrimmed }))),
  );
  const [first] = header;
  const mayBeTitle =
    first !== undefined && widthOf(first.cells) === 1 && (headerLine ?? headerRows) === undefined;
  if (headerSize === 1 && headerRows === undefined && !mayBeTitle) checkSecondRow(head);
  const widths = new WidthCheck(names, head.slice(headerSize), delimiter);
  const decimals = decimal === undefined ? new DecimalCheck(delimiter) : undefined;
  const totals = shape === "records" ? undefined : new TotalsCheck(names);
  const repeated = repeatedNameNotice(names);
  for await (const row of all) {
    if (header.includes(row)) continue;
    const { line, cells, untrimmed } = row;
    if (mayBeTitle && widthOf(cells) > 1)
      throw new LineError(
        line,
        `the row has ${widthOf(cells)} cells, but line ${first.line} names one column; if that is a title, give the line of the header with --header-line`,
      );
    // Tables that were joined repeat their header.
    const isHeader = names.length > 1 && names.every((name, at) => name === (cells[at]?.trim() ?? ""));
    const isLeftOut = totals !== undefined && (isHeader || totals.isTotal(row));
    if (!isLeftOut) widths.check(row);
    const json = columns.objectOf(decimal === "comma" ? cells.map(withDecimalPoint) : cells);
    const formerJson =
      untrimmed === undefined && decimal !== "comma" ? json : formerColumns.objectOf(untrimmed ?? cells);
    yield {
      line,
      json,
      isRow: true,
      ...(formerJson !== json && { formerJson }),
      ...(row === head[headerSize] && {
        ...(titleCell && { titleCell }),
        ...(repeated && { notice: repeated }),
      }),
      ...(isLeftOut ? { isLeftOut } : decimals?.see(row)),
    };
  }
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
