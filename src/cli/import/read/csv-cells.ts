/** Numbers, amounts, dates and times. */
const figure = /^[+\-($€£ ]*\d[\d.,:/+\-TZ\s]*[%)$€£]?$/;
const missingValue = /^(?:[-–?]*|n\/?a|n\.a\.|#n\/a|nan|nat|null|none|unknown|tbd|\\N)$/i;

export function isFigure(cell: string = ""): boolean {
  return figure.test(cell.trim());
}

/** True for an empty cell, and for the words that stand for one. */
export function isMissing(cell: string = ""): boolean {
  return missingValue.test(cell.trim());
}

/** Counts the cells up to the last that is not blank. */
export function widthOf(cells: readonly string[]): number {
  return cells.findLastIndex((cell) => cell.trim() !== "") + 1;
}
