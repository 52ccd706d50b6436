/**
 * Content-defined chunking with a gear hash, as in FastCDC. A cut depends only on the 32 bytes before it, so bytes that have moved are
 * cut at the same places. Other constants would read all stored data, but share nothing with it.
 *
 * @module
 */

import { createHash } from "node:crypto";

export const chunkBytes = { min: 256, max: 32 * 1024 } as const;
const windowBytes = 32;

const noise = createHash("shake128", { outputLength: 4 * 256 }).digest();
const gear = Int32Array.from({ length: 256 }, (_, byte) => noise.readInt32LE(4 * byte));

/**
 * Of a cut after each byte, in 65,536. Text changes in small steps, and gets chunks of about 1 KB. Base64 repeats as a whole or not at
 * all, and gets chunks of about 8 KB, which need fewer rows.
 */
const odds = Uint16Array.from({ length: 256 }, (_, byte) => {
  if (byte >= 0x80) return 128;
  return /[\w+/-]/.test(String.fromCharCode(byte)) ? 8 : 512;
});

/** Returns views that cover `bytes` in order. */
export function chunksOf(bytes: Uint8Array): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let start = 0; start < bytes.length;) {
    const end = endOfChunk(bytes, start);
    chunks.push(bytes.subarray(start, end));
    start = end;
  }
  return chunks;
}

function endOfChunk(bytes: Uint8Array, start: number): number {
  const earliest = start + chunkBytes.min;
  const latest = Math.min(bytes.length, start + chunkBytes.max);
  let hash = 0;
  for (let at = earliest - windowBytes; at < latest;) {
    const byte = bytes[at++] as number;
    hash = ((hash << 1) + (gear[byte] as number)) | 0;
    if (hash >>> 16 < (odds[byte] as number) && at >= earliest) return at;
  }
  return latest;
}
