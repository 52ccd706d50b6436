/**
 * Seeded hashes of terms and context ids, with the mixing steps of MurmurHash3. They are part of the stored format.
 *
 * @module
 */

/** Returns a signed 32-bit integer. */
export function termHash(seed: number, term: string): number {
  return finished(mixedText(seed | 0, term) ^ term.length);
}

/** The state of {@link termHash} after the first `length` units of a term. */
export interface TermPrefix {
  readonly state: number;
  readonly length: number;
}

export function termPrefix(seed: number, text: string): TermPrefix {
  return { state: mixedText(seed | 0, text), length: text.length };
}

/** `separator` is one unit. */
export function joinedPrefix({ state, length }: TermPrefix, separator: string, text: string): TermPrefix {
  return { state: mixedText(mixed(state, separator.charCodeAt(0)), text), length: length + 1 + text.length };
}

/** Returns the hash of the term that ends with the prefix. */
export function prefixHash({ state, length }: TermPrefix): number {
  return finished(state ^ length);
}

/** Returns a signed 32-bit integer for the first `length` bytes of `id`. */
export function contextHash(seed: number, id: Uint8Array, length: number): number {
  let hash = seed | 0;
  for (let i = 0; i < length; i += 1) hash = mixed(hash, id[i] ?? 0);
  return finished(hash ^ length);
}

function mixedText(state: number, text: string): number {
  let hash = state;
  for (let i = 0; i < text.length; i += 1) hash = mixed(hash, text.charCodeAt(i));
  return hash;
}

function mixed(hash: number, unit: number): number {
  const spread = Math.imul(unit, 0xcc9e2d51 | 0);
  const joined = hash ^ Math.imul((spread << 15) | (spread >>> 17), 0x1b873593);
  return (Math.imul((joined << 13) | (joined >>> 19), 5) + (0xe6546b64 | 0)) | 0;
}

function finished(hash: number): number {
  const first = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b | 0);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35 | 0);
  return second ^ (second >>> 16);
}
