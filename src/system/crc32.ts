/** Returns the CRC-32 of a text's UTF-8 bytes, as zlib computes it. */
export function crc32(text: string): number {
  return Bun.hash.crc32(text);
}
