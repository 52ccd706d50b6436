/**
 * Base64: with padding in its one canonical form, and the forms in which clients send it.
 * [RFC 4648](https://www.rfc-editor.org/rfc/rfc4648)
 *
 * @module
 */

import { unlessThrown } from "./unless-thrown.ts";

/** Returns bytes as base64. */
export function base64(bytes: Uint8Array): string {
  return bytes.toBase64();
}

/** Returns the bytes of base64, or undefined if `text` is not exactly what {@link base64} writes. */
export function unbase64(text: string): Uint8Array | undefined {
  const bytes = unlessThrown(() => Uint8Array.fromBase64(text));
  // `fromBase64` also takes blanks, missing padding and bits that no byte has: other texts would give the same bytes.
  return bytes?.toBase64() === text ? bytes : undefined;
}

/**
 * Returns base64 as programs write it on one line, in the first alphabet; undefined if `text` is something else. It may be in
 * either alphabet, with or without padding, and wrapped as `base64` and `openssl` wrap it. Any other character, a mixture of the
 * alphabets, and bits that no byte has show that it is none.
 */
export function plainBase64(text: string): string | undefined {
  const line = unwrapped(text);
  if (line === undefined) return undefined;
  const padding = line.endsWith("==") ? 2 : line.endsWith("=") ? 1 : 0;
  const digits = padding === 0 ? line : line.slice(0, -padding);
  const over = digits.length % 4;
  if (over === 1 || (padding > 0 && over + padding !== 4)) return undefined;
  // Of the last digit 4 bits are unused if one byte is left, and 2 if two are.
  if (over > 0 && !(over === 2 ? /[AQgw]$/ : /[AEIMQUYcgkosw048]$/).test(digits.slice(-1))) return undefined;
  if (/^[A-Za-z0-9+/]*$/.test(digits)) return line;
  if (!/^[\w-]*$/.test(digits)) return undefined;
  return Uint8Array.fromBase64(line, { alphabet: "base64url" }).toBase64();
}

/** Returns wrapped text as one line; undefined if it is not wrapped as base64 is: in equal lines of whole groups, the last apart. */
function unwrapped(text: string): string | undefined {
  const first = text.indexOf("\n");
  if (first === -1) return text;
  const lineBreak = text[first - 1] === "\r" ? "\r\n" : "\n";
  const width = first + 1 - lineBreak.length;
  const end = text.endsWith(lineBreak) ? text.length - lineBreak.length : text.length;
  if (width === 0) return undefined;
  if (width === end) return text.slice(0, end);
  if (width % 4 !== 0) return undefined;
  let start = 0;
  for (; start + width < end; start += width + lineBreak.length)
    if (!text.startsWith(lineBreak, start + width)) return undefined;
  // Breaks elsewhere are left in their lines, where they are no digits.
  return start >= end || text.slice(start, end).includes("\n")
    ? undefined
    : text.slice(0, end).replaceAll(lineBreak, "");
}
