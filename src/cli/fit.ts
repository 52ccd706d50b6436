/**
 * Fits text into the width of a terminal, in which some characters take two columns.
 *
 * @module
 */

export const ellipsis = "…";

const graphemes = new Intl.Segmenter();

export function widthOf(text: string): number {
  return Bun.stringWidth(text);
}

/** Ends with an ellipsis if something is left out. */
export function cutEnd(text: string, width: number): string {
  return widthOf(text) <= width ? text : fitting(charactersOf(text), width - 1).join("") + ellipsis;
}

/** Keeps more of the end, in which ids differ most. */
export function cutMiddle(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  const characters = charactersOf(text);
  const head = fitting(characters, Math.floor(width * 0.4)).join("");
  const tail = fitting(characters.toReversed(), width - 1 - widthOf(head));
  return head + ellipsis + tail.toReversed().join("");
}

/** Breaks a line at spaces, and within a word that is wider than a line. */
export function wrapped(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text];
  const lines: string[] = [];
  let rest = charactersOf(text);
  while (rest.length > 0) {
    const count = Math.max(1, fitting(rest, width).length);
    const space = count < rest.length ? rest.lastIndexOf(" ", count) : -1;
    lines.push(rest.slice(0, space > 0 ? space : count).join(""));
    rest = rest.slice(space > 0 ? space + 1 : count);
  }
  return lines;
}

function charactersOf(text: string): string[] {
  return Array.from(graphemes.segment(text), ({ segment }) => segment);
}

function fitting(characters: readonly string[], width: number): readonly string[] {
  let used = 0;
  const end = characters.findIndex((character) => (used += widthOf(character)) > width);
  return end < 0 ? characters : characters.slice(0, end);
}
