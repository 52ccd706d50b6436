/**
 * The beginning and the end of a text, which every abridged reading keeps. Lengths do not count white space, which frameworks trim
 * and join in their own ways.
 *
 * @module
 */

/** The beginning has a whole line of a list. */
export const endLengths = { head: 256, tail: 64 } as const;

const wideSpace = /\s/;

/** Returns the text without its middle. It is equal for a text and its abridged form, also among other texts. */
export function endsOf(text: string): string {
  const middle = middleOf(text, endLengths.head);
  return middle === undefined ? text : text.slice(0, middle.start) + text.slice(middle.end);
}

/** Returns undefined if the ends are the whole text. */
export function middleOf(text: string, headLength: number): { start: number; end: number } | undefined {
  if (text.length <= headLength + endLengths.tail) return undefined;
  let end = text.length;
  for (let left: number = endLengths.tail; left > 0 && end > 0; end--) if (!isSpaceAt(text, end - 1)) left--;
  let start = 0;
  for (let left = headLength; left > 0 && start < end; start++) if (!isSpaceAt(text, start)) left--;
  for (let at = start; at < end; at++) if (!isSpaceAt(text, at)) return { start, end };
  return undefined;
}

function isSpaceAt(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  if (code < 0x80) return code === 0x20 || (code >= 0x09 && code <= 0x0d);
  return wideSpace.test(text.charAt(at));
}
