/**
 * CSV that spreadsheets open without running anything.
 * [RFC 4180](https://www.rfc-editor.org/rfc/rfc4180), [CSV injection](https://owasp.org/www-community/attacks/CSV_Injection)
 *
 * @module
 */

/** Excel reads a file without it in the system's code page. */
export const byteOrderMark = "\u{feff}";

export const delimiterNames = ["comma", "semicolon", "tab"] as const;
export type DelimiterName = (typeof delimiterNames)[number];

export const delimiters: Readonly<Record<DelimiterName, string>> = { comma: ",", semicolon: ";", tab: "\t" };
/** Spreadsheets skip white space, and some take the full-width signs too. */
const formulaStart = /^(?:[\t\r\n]|[\s\0]*[=+\-@＝＋－＠])/;
const plainNumber = /^[+-]?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

/** Returns one record. A cell that would be a formula gets an apostrophe in front; a missing one stays empty. */
export function csvRecord(cells: readonly (string | null)[], delimiter: DelimiterName = "comma"): string {
  const record = cells.map(cellText).join(delimiters[delimiter]);
  // Readers skip an empty line.
  return `${record === "" ? '""' : record}\r\n`;
}

function cellText(cell: string | null): string {
  if (cell === null) return "";
  const text = formulaStart.test(cell) && !plainNumber.test(cell) ? `'${cell}` : cell;
  return text === "" || /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
