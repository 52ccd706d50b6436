/**
 * Tells from the first lines of CSV what divides its cells, and where its table begins.
 *
 * @module
 */

import { countLineBreaks } from "../../../system/decode-text.ts";
import type { ImportOptions } from "../grammar.ts";
import { isChatHeader } from "../tables/names.ts";
import { isFigure, isMissing, widthOf } from "./csv-cells.ts";

export interface Dialect {
  readonly delimiter: string;
  /** The line of the header, or of the first row if there is none. */
  readonly firstLine: number;
  /** True if a space follows every delimiter. */
  readonly isSpaced: boolean;
  /** As in `SourceRecord`. */
  readonly titleCell: string | undefined;
}

interface Line {
  readonly number: number;
  /** The quoted cells are without their quotes, delimiters and line breaks. */
  readonly text: string;
}

/** Of two that fit equally well, the earlier is less likely to be part of a cell. */
const delimiters = ["\t", ";", ",", "|"];
export const sampleLines = 20;
export const titleLinesMax = 10;

export function dialectOf(sample: string, options: ImportOptions): Dialect {
  const { headerLine, headerRows } = options;
  const declared = /^"?sep=([^\r\n"])"?[,;\t]*[\r\n]/i.exec(sample)?.[1];
  const given = options.delimiter ?? declared;
  const topLine = Math.max(headerLine ?? 1, declared === undefined ? 1 : 2);
  const all = linesOf(sample, given).filter(({ number, text }) => number >= topLine && /[^\s;,|]/.test(text));
  const titleLines = (headerLine ?? headerRows) === undefined ? countTitleLines(all, given) : 0;
  const lines = all.slice(titleLines, titleLines + sampleLines);
  const delimiter = given ?? guessDelimiter(lines);
  const title = titleLines === 0 ? [] : (all[0]?.text.split(given ?? guessDelimiter(all)) ?? []);
  return {
    delimiter,
    firstLine: titleLines === 0 ? topLine : (lines[0]?.number ?? topLine),
    isSpaced: isSpaced(lines, delimiter),
    titleCell: widthOf(title) > 1 ? title.find((cell) => cell.trim() !== "") : undefined,
  };
}

function linesOf(sample: string, delimiter: string | undefined): Line[] {
  const bare = (cell: string): string =>
    (cell
      .slice(0, 80)
      .replaceAll(/["\t;,|\r\n]/g, "")
      .replaceAll(delimiter ?? ",", "")
      .trim() || "-") + "\n".repeat(countLineBreaks(cell));
  return sample
    .replaceAll(/(?<=^|[\t;,|\r\n] ?)"[^"]*(?:""[^"]*)*"/g, bare)
    .split(/\r\n?|\n/)
    .map((text, at) => ({ number: at + 1, text }));
}

/** A title has fewer cells than the header below it. Returns 0 if no later line is surely the header. */
function countTitleLines(lines: readonly Line[], given: string | undefined): number {
  for (let count = 1; count <= titleLinesMax && count < lines.length; count += 1) {
    const table = lines.slice(count, count + sampleLines);
    const delimiter = given ?? guessDelimiter(table);
    const cellsOf = ({ text }: Line): string[] => text.split(delimiter).map((cell) => cell.trim());
    const [header = [], ...rows] = table.map(cellsOf);
    const titles = lines.slice(0, count).map(cellsOf);
    if (titles.some((cells) => widthOf(cells) >= widthOf(header) || isChatHeader(cells))) continue;
    const isApart = (table[0]?.number ?? 0) > (lines[count - 1]?.number ?? 0) + 1;
    if (isChatHeader(header) || isHeaderBelow(titles, header, rows, isApart)) return count;
  }
  return 0;
}

/** The line above may instead be a header that lacks names, or that has groups of columns. `isApart` is true after a blank line. */
function isHeaderBelow(
  titles: readonly string[][],
  header: readonly string[],
  rows: readonly string[][],
  isApart: boolean,
): boolean {
  const names = header.filter((name) => name !== "");
  const isName = (cell: string): boolean => !isFigure(cell) || /^(?:19|20)\d\d$/.test(cell);
  const fitting = rows.filter((cells) => cells.length >= widthOf(header) && widthOf(cells) <= header.length);
  if (!names.every(isName) || 2 * fitting.length <= rows.length) return false;
  const standsAboveFigures = header.some((name, at) => {
    const cells = fitting.map((row) => row[at]).filter((cell) => !isMissing(cell));
    return !isFigure(name) && !isMissing(name) && cells.length > 0 && cells.every((cell) => isFigure(cell));
  });
  if (isApart) return true;
  if (titles.every((cells) => widthOf(cells) === 1))
    return (
      standsAboveFigures ||
      names.length > 2 ||
      titles.some((cells) => cells.length > 1 || / /.test(cells[0] ?? ""))
    );
  return standsAboveFigures && titles.every((cells) => cells.length < header.length || widthOf(cells) === 1);
}

/** Tells if a space follows every delimiter: in the header, or in a first record that has several. */
function isSpaced(lines: readonly Line[], delimiter: string): boolean {
  const hasSpaces = ({ text }: Line, at: number): boolean => {
    const cells = text
      .split(delimiter)
      .slice(1)
      .filter((cell) => cell !== "");
    return cells.length > at && cells.every((cell) => cell.startsWith(" "));
  };
  return delimiter.trim() !== "" && lines.slice(0, 2).some(hasSpaces);
}

/** Prefers a delimiter of the header, and then the one of which most rows have as many as the first row with it. */
function guessDelimiter(lines: readonly Line[]): string {
  const fits = delimiters.map((delimiter) => {
    const counts = lines.map(({ text }) => text.split(delimiter).length - 1);
    const first = counts.find((count) => count > 0);
    const rows = counts.filter((count) => count === first).length;
    return { delimiter, inHeader: Math.sign(counts[0] ?? 0), rows, cells: first ?? 0 };
  });
  const [best] = fits.toSorted((a, b) => b.inHeader - a.inHeader || b.rows - a.rows || b.cells - a.cells);
  return best !== undefined && (best.inHeader > 0 || best.rows > 1) ? best.delimiter : ",";
}
