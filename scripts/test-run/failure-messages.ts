/**
 * The messages that a run repeats before its counts, because a CI service may keep only the end of the output.
 *
 * @module
 */

import { stripVTControlCharacters } from "node:util";

const linesMax = 40;
const lineLengthMax = 300;
const messagesMax = 10;
/** Of all repeated messages together. */
const totalLengthMax = 8000;

/** Returns a heading with the first lines of a text, which say what failed, and the last, which say where. */
export function failureMessage(heading: string, text: string): string {
  const lines = stripVTControlCharacters(text)
    .split("\n")
    .filter((line) => line.trim() !== "");
  const half = linesMax / 2;
  const kept =
    lines.length <= linesMax
      ? lines
      : [...lines.slice(0, half), `[${lines.length - linesMax} lines left out]`, ...lines.slice(-half)];
  return [heading, ...kept.map((line) => `  ${withoutMiddle(line, lineLengthMax)}`)].join("\n");
}

/** Returns the first messages, each with an equal share of the room. */
export function messagesToRepeat(messages: readonly string[]): string[] {
  const first = messages.slice(0, messagesMax);
  const shown = first.map((message) => withoutMiddle(message, totalLengthMax / first.length));
  const leftOut = messages.length - first.length;
  return leftOut === 0 ? shown : [...shown, `[messages left out: ${leftOut}]`];
}

function withoutMiddle(text: string, lengthMax: number): string {
  const half = Math.floor(lengthMax / 2);
  return text.length <= lengthMax ? text : `${text.slice(0, half)}[…]${text.slice(-half)}`;
}
