/**
 * A token as text: `cvl_<id, 10>_<secret, 52><CRC-32, 7>` in lower-case base32. The checksum tells a typo from a wrong token.
 *
 * @module
 */

import { randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
import { refused } from "../../core/reasons.ts";

export interface TokenText {
  readonly id: string;
  /** 32 random bytes, which need no slow hash. */
  readonly secret: string;
  readonly text: string;
}

export const base32Alphabet = "abcdefghijklmnopqrstuvwxyz234567";
export const tokenIdPattern = /^[a-z2-7]{10}$/;

export function newToken(): TokenText {
  const id = base32(randomBytes(7)).slice(0, 10);
  const secret = base32(randomBytes(32));
  return { id, secret, text: tokenText(id, secret) };
}

/** Throws UNAUTHENTICATED, which never repeats the text. */
export function parseToken(text: string): TokenText {
  const [, id, secret] = /^cvl_([a-z2-7]{10})_([a-z2-7]{52})[a-z2-7]{7}$/.exec(text) ?? [];
  if (id !== undefined && secret !== undefined && tokenText(id, secret) === text) return { id, secret, text };
  const why =
    text.length === 74 ? "a typo: its checksum does not match" : `${text.length} characters, not 74`;
  throw refused("TOKEN_MALFORMED", `the token has ${why}`);
}

export function tokenText(id: string, secret: string): string {
  const body = `cvl_${id}_${secret}`;
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(crc32(body));
  return body + base32(checksum);
}

/** [RFC 4648, section 6](https://www.rfc-editor.org/rfc/rfc4648#section-6), without padding. */
function base32(bytes: Uint8Array): string {
  let text = "";
  for (let bit = 0; bit < bytes.length * 8; bit += 5) {
    const pair = ((bytes[bit >> 3] ?? 0) << 8) | (bytes[(bit >> 3) + 1] ?? 0);
    text += base32Alphabet.charAt((pair >> (11 - (bit & 7))) & 31);
  }
  return text;
}
