/**
 * What editors, shells and mail programs do to a file of text, undone where it is certain what was there before: notes, keys
 * and evidence never begin with a byte-order mark, and have no carriage returns.
 *
 * @module
 */

import { unlessThrown } from "./unless-thrown.ts";

/** Returns the encoding that the byte-order mark at the `start` of a text names, and UTF-8 if there is none. */
export function textEncodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

/** Returns the text of a file without its byte-order mark. Throws TypeError unless it is UTF-8, or UTF-16 with a mark. */
export function decodeTextFile(bytes: Uint8Array): string {
  const text = new TextDecoder(textEncodingOf(bytes), { fatal: true }).decode(bytes);
  // UTF-16 without a mark is often valid UTF-8. Later zeros may be those of a payload that the file quotes.
  if (text.slice(0, 2).includes("\0")) throw new TypeError("the text has zero bytes");
  return text;
}

/** Like {@link decodeTextFile}, but returns undefined for any other encoding. */
export function fileText(bytes: Uint8Array): string | undefined {
  return unlessThrown(() => decodeTextFile(bytes));
}

/** Returns UTF-8 without the mark that some editors and shells begin it with. */
export function withoutByteOrderMark(bytes: Uint8Array): Uint8Array {
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
}

/** Returns a text without a byte-order mark, and with \n for every line end. */
export function asWritten(text: string): string {
  const unmarked = text.startsWith("\u{FEFF}") ? text.slice(1) : text;
  return unmarked.includes("\r") ? unmarked.replaceAll(/\r\n?/g, "\n") : unmarked;
}

/** Says what a program may have done to a text that cannot be read and should end in a line end; undefined if nothing shows. */
export function changeIn(text: string): string | undefined {
  if (text.includes("\0")) return "has zero bytes, as text has that was saved in UTF-16";
  if (/[ \t]\n/.test(text)) return "has blanks at the end of a line, which some program has added";
  if (text.endsWith("\n\n")) return "has empty lines at its end, which some program has added";
  return text === "" || text.endsWith("\n")
    ? undefined
    : "has no line end behind its last line: its end was cut off";
}
