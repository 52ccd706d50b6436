/**
 * The checksum at the end of each stored value of the catalog.
 *
 * @module
 */

const checksumBytes = 4;
/** The CRC-32 of any bytes together with their own CRC-32. */
const residue = 0x21_44_df_1c;

/** The checksum covers the id too. */
export function withChecksum(id: string, bytes: Uint8Array): Uint8Array {
  const stored = new Uint8Array(bytes.length + checksumBytes);
  stored.set(bytes);
  new DataView(stored.buffer).setUint32(bytes.length, Bun.hash.crc32(bytes, Bun.hash.crc32(id)), true);
  return stored;
}

export function isIntact(id: string, stored: Uint8Array): boolean {
  return stored.length > checksumBytes && Bun.hash.crc32(stored, Bun.hash.crc32(id)) === residue;
}

export function withoutChecksum(stored: Uint8Array): Uint8Array {
  return stored.subarray(0, -checksumBytes);
}
