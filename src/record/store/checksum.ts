/**
 * Values that begin with a `u32`: the CRC-32 of the value with zeros there. The CRC starts from a number that says where the value belongs.
 *
 * @module
 */

export const checksumBytes = 4;

export type Soundness = "sound" | "corrected" | "damaged";

/** Writes the checksum. */
export function seal(value: Uint8Array, place: number): void {
  value[0] = value[1] = value[2] = value[3] = 0;
  const checksum = Bun.hash.crc32(value, place >>> 0);
  for (let i = 0; i < checksumBytes; i += 1) value[i] = checksum >>> (8 * i);
}

/** Checks a stored value. One flipped bit is corrected in memory: its place follows from the checksum, as a CRC is linear. */
export function checkSeal(value: unknown, place: number): Soundness {
  if (!(value instanceof Uint8Array) || value.length < checksumBytes) return "damaged";
  const stored = checksumIn(value);
  seal(value, place);
  const difference = stored ^ checksumIn(value);
  if (difference === 0) return "sound";
  if ((difference & (difference - 1)) === 0) return "corrected";
  for (let bit = 8 * value.length - 1, effect = 1; bit >= 8 * checksumBytes; bit -= 1) {
    effect = (effect >>> 1) ^ (effect & 1 ? 0xedb88320 : 0);
    if (effect !== difference) continue;
    value[bit >> 3] = (value[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    return "corrected";
  }
  return "damaged";
}

/** Tells if a value has exactly the checksum of a place. Leaves it as it is. */
export function hasSeal(value: Uint8Array, place: number): boolean {
  return checksumIn(sealed(value.subarray(checksumBytes), place)) === checksumIn(value);
}

/** Returns a sealed copy of `content`. */
export function sealed(content: Uint8Array, place: number): Uint8Array {
  const value = new Uint8Array(checksumBytes + content.length);
  value.set(content, checksumBytes);
  seal(value, place);
  return value;
}

/** Returns the content of a stored value; undefined if it is damaged. */
export function unsealed(value: unknown, place: number): Uint8Array | undefined {
  return checkSeal(value, place) === "damaged" ? undefined : (value as Uint8Array).subarray(checksumBytes);
}

function checksumIn(value: Uint8Array): number {
  return (value[0] ?? 0) | ((value[1] ?? 0) << 8) | ((value[2] ?? 0) << 16) | ((value[3] ?? 0) << 24);
}
