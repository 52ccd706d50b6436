/**
 * Tells which items of a list a client has already. The server keeps nothing: the client's token has a hash of each run of its items.
 * A run is found again wherever it has moved.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";

/** The item at an index of the new list, or items of the token's list. */
export type Piece = number | { readonly keptFrom: number; keptCount: number };

export const digestBytes = 12;
/** A run is its number of items, the beginning of its first item's digest, and the digest of all their digests. */
const runBytes = 4 + 4 + digestBytes;
const tokenBytesMax = 512 * runBytes;
/** A section has about this many runs, or fewer of this length. */
const runsPerSection = 32;

export function digestOf(data: string | Uint8Array): Uint8Array {
  return Bun.CryptoHasher.hash("sha256", data).subarray(0, digestBytes);
}

/** Throws INVALID_ARGUMENT. */
export function checkToken({ length }: Uint8Array): void {
  if (length % runBytes !== 0 || length > tokenBytesMax)
    throw refused(
      "PARAMETER_INVALID",
      `view.token has ${length} bytes, and is not that of an answer: leave it out`,
      {
        field: "view.token",
      },
    );
}

/** `digests` are packed, and `sections` are the lengths of the list's parts. Each part changes most at its end, so runs are short there. */
export function tokenOf(digests: Buffer, sections: readonly number[]): Uint8Array {
  const runs: Buffer[] = [];
  let end = digests.length / digestBytes;
  for (const length of sections.toReversed()) {
    const longest = Math.max(runsPerSection, Math.ceil(length / runsPerSection));
    for (let done = 0; done < length;) {
      const count = Math.min(Math.max(1, done), longest, length - done);
      [done, end] = [done + count, end - count];
      runs.push(runAt(digests, end, count));
    }
  }
  return Buffer.concat(runs.reverse());
}

export function piecesOf(digests: Buffer, token: Uint8Array): Piece[] {
  const known = runsByFirstItem(Buffer.from(token));
  const length = digests.length / digestBytes;
  const pieces: Piece[] = [];
  // A made-up token must not have the list hashed once for each of its runs.
  let hashable = 2 * length;
  for (let at = 0; at < length;) {
    const run = known.get(digests.readUInt32BE(at * digestBytes))?.shift();
    const fits =
      run !== undefined && run.count > 0 && at + run.count <= length && (hashable -= run.count) >= 0;
    if (!fits || !runAt(digests, at, run.count).equals(run.bytes)) {
      pieces.push(at++);
      continue;
    }
    const last = pieces.at(-1);
    if (typeof last === "object" && last.keptFrom + last.keptCount === run.from) last.keptCount += run.count;
    else pieces.push({ keptFrom: run.from, keptCount: run.count });
    at += run.count;
  }
  return pieces;
}

function runAt(digests: Buffer, from: number, count: number): Buffer {
  const own = digests.subarray(from * digestBytes, (from + count) * digestBytes);
  const run = Buffer.alloc(runBytes);
  run.writeUInt32BE(count);
  run.set(own.subarray(0, 4), 4);
  run.set(digestOf(own), 8);
  return run;
}

function runsByFirstItem(token: Buffer): Map<number, { from: number; count: number; bytes: Buffer }[]> {
  const runs = [];
  for (let at = 0, from = 0; at < token.length && from < 2 ** 31; at += runBytes) {
    const count = token.readUInt32BE(at);
    runs.push({ from, count, bytes: token.subarray(at, at + runBytes) });
    from += count;
  }
  return Map.groupBy(runs, ({ bytes }) => bytes.readUInt32BE(4));
}
