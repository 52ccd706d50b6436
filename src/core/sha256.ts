/**
 * SHA-256 (FIPS 180-4) for names, in code that must be synchronous in a browser too.
 *
 * @module
 */

import { encodeUtf8 } from "./utf8.ts";

const numbers = Array.from({ length: 310 }, (_, at) => at + 2);
const primes = numbers.filter((number) => numbers.every((other) => other >= number || number % other !== 0));
const fractionOf = (root: number): number => ((root % 1) * 2 ** 32) | 0;
const roundConstants = primes.map((prime) => fractionOf(Math.cbrt(prime)));
const rotated = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

/** Returns the hash of the text's UTF-8 in hexadecimal. */
export function sha256Of(text: string): string {
  const bytes = encodeUtf8(text.toWellFormed());
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  const view = new DataView(padded.buffer);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  view.setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
  let state = primes.slice(0, 8).map((prime) => fractionOf(Math.sqrt(prime)));
  const words = new Int32Array(64);
  const word = (at: number): number => words[at] ?? 0;
  for (let block = 0; block < padded.length; block += 64) {
    let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state;
    for (const [at, constant] of roundConstants.entries()) {
      const [x, y] = [word(at - 15), word(at - 2)];
      const mixed =
        (rotated(x, 7) ^ rotated(x, 18) ^ (x >>> 3)) + (rotated(y, 17) ^ rotated(y, 19) ^ (y >>> 10));
      words[at] = at < 16 ? view.getInt32(block + 4 * at) : word(at - 16) + word(at - 7) + mixed;
      const first =
        h + (rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25)) + ((e & f) ^ (~e & g)) + constant + word(at);
      const second = (rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
      [a, b, c, d, e, f, g, h] = [(first + second) | 0, a, b, c, (d + first) | 0, e, f, g];
    }
    const added = [a, b, c, d, e, f, g, h];
    state = state.map((value, at) => (value + (added[at] ?? 0)) | 0);
  }
  return state.map((value) => (value >>> 0).toString(16).padStart(8, "0")).join("");
}
