/**
 * Tells a secret that somebody has made up from a random one. It finds repetition, patterns and encoded text; it cannot prove that a
 * secret is random. Fewer than one in a billion random secrets count as weak.
 *
 * @module
 */

import { base32Alphabet } from "./token-text.ts";

const distinctMin = 14;

/** Takes the secret of a token. */
export function isWeakSecret(secret: string): boolean {
  const digits = secret.split("").map((character) => base32Alphabet.indexOf(character));
  const bits = digits.map((digit) => digit.toString(2).padStart(5, "0")).join("");
  const bytes = (bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2));
  const isText = bytes.every((byte) => byte >= 0x20 && byte < 0x7f);
  return isText || isPatterned(digits, 32) || isPatterned(bytes, 256);
}

/** True for few different values, few different steps between neighbours, or long repeated runs. */
function isPatterned(values: readonly number[], base: number): boolean {
  const steps = values.slice(1).map((value, at) => (value - (values[at] ?? 0) + base) % base);
  const triples = values.slice(2).map((_, at) => values.slice(at, at + 3).join());
  return (
    new Set(values).size < distinctMin ||
    new Set(steps).size < distinctMin ||
    new Set(triples).size < 0.75 * triples.length
  );
}
