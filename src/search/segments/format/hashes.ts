/**
 * Seeded hashes of terms and context ids, with the mixing steps of MurmurHash3. They are part of the stored format.
 *
 * @module
 */

/** Returns a signed 32-bit integer. */
export function termHash(seed: number, term: string): number {
  let hash = seed | 0;
  for (let i = 0; i < term.length; i += 1) hash = mixed(hash, term.charCodeAt(i));
  return finished(hash ^ term.length);
}

/** Returns a signed 32-bit integer for the first `length` bytes of `id`. */
export function contextHash(seed: number, id: Uint8Array, length: number): number {
  let hash = seed | 0;
  for (let i = 0; i < length; i += 1) hash = mixed(hash, id[i] ?? 0);
  return finished(hash ^ length);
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
