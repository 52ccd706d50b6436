/**
 * Turns the rows of CSV into JSON objects whose values are all text.
 *
 * @module
 */

import { readCsvRows } from "./csv-rows.ts";
import { peek } from "./peek.ts";
import { countLineBreaks, LineError, type SourceRecord } from "./record.ts";

export interface CsvOptions {
  /** The character between cells. */
  readonly delimiter?: string | undefined;
  /** The line with the names of the columns; 0 if there is none. */
  readonly headerLine?: number | undefined;
}

/** Of two that fit equally well, the earlier is less likely to be part of a cell. */
const delimiters = ["\t", ";", ",", "|"];
const sampleLines = 20;
const sampleLengthMax = 1024 * 1024;

/** Throws {@link LineError}. */
export async function* readCsvRecords(
  source: AsyncIterable<string>,
  { delimiter, headerLine }: CsvOptions,
): AsyncGenerator<SourceRecord, void> {
  let sample = "";
  let lines = 0;
  const { all } = await peek(source, (text) => {
    sample += text;
    lines += countLineBreaks(text);
    return lines > sampleLines + (headerLine ?? 0) || sample.length > sampleLengthMax;
  });
  const declared = /^"?sep=([^\r\n"])"?[,;\t]*[\r\n]/i.exec(sample)?.[1];
  const firstLine = Math.max(headerLine ?? 1, declared === undefined ? 1 : 2);
  const rows = readCsvRows(all, delimiter ?? declared ?? guessDelimiter(sample, firstLine), firstLine);
  let columns = headerLine === 0 ? new Columns([]) : undefined;
  /** Set while the header may be a title. */
  let titleLine: number | undefined;
  for await (const { line, cells } of rows) {
    const width = cells.findLastIndex((cell) => cell.trim() !== "") + 1;
    if (columns === undefined) {
      columns = new Columns(cells);
      if (width === 1 && headerLine === undefined) titleLine = line;
      continue;
    }
    if (titleLine !== undefined && width > 1)
      throw new LineError(
        line,
        `the row has ${width} cells, but line ${titleLine} names one column; if that is a title, give the line of the header with --header-line`,
      );
    yield { line, json: columns.objectOf(cells) };
  }
}

/** Prefers a delimiter of the header, and then the one of which most rows have as many as the first row with it. */
function guessDelimiter(sample: string, firstLine: number): string {
  const lines = sample
    .replaceAll(/(?<=^|[\t;,|\r\n])"[^"]*(?:""[^"]*)*"/g, (cell) => `x${"\n".repeat(countLineBreaks(cell))}`)
    .split(/\r\n?|\n/)
    .slice(firstLine - 1)
    .filter((line) => line.trim() !== "")
    .slice(0, sampleLines);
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
