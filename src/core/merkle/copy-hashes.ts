import { hashBytes } from "../hasher.ts";

/** Copies the packed hashes from byte `start` to byte `end`, and returns the offset after the copy. */
export function copyHashes(
  target: Uint8Array,
  at: number,
  source: Uint8Array,
  start: number,
  end: number,
): number {
  // A loop is faster than making a view of a few hashes.
  if (end - start > 3 * hashBytes) target.set(source.subarray(start, end), at);
  else
    for (let from = start, to = at; from < end; from += 4, to += 4) {
      target[to] = source[from] as number;
      target[to + 1] = source[from + 1] as number;
      target[to + 2] = source[from + 2] as number;
      target[to + 3] = source[from + 3] as number;
    }
  return at + end - start;
}
