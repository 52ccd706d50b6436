/**
 * Compares texts by their letters and digits, since each copy may be quoted, escaped and wrapped in its own way.
 *
 * @module
 */

/** The first and the last letters of a text. */
export interface Ends {
  readonly head: string;
  readonly tail: string;
}

const endLength = 24;
/** Has the letters of an end in all but odd texts. */
const windowLength = 4 * endLength;

export function lettersOf(text: string): string {
  return text.replaceAll(/\\[nrt]|[^\p{L}\p{N}]/gu, "");
}

export function endsOf(text: string): Ends {
  return {
    head: lettersOf(text.slice(0, windowLength)).slice(0, endLength),
    tail: lettersOf(text.slice(-windowLength)).slice(-endLength),
  };
}
