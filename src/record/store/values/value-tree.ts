/**
 * The shared form of some bytes, for both stores. A *value* is a chunk, or a list of values, and is stored once under its hash. Lists end
 * where the content says, as chunks do, so a history that has grown needs new lists only along its end.
 *
 * @module
 */

export interface Value {
  /** The level, and then 20 bytes of the SHA-256 of the chunk or of the hashes of the parts. So no chunk has the hash of a list. */
  readonly hash: Uint8Array;
  /** A view of all that it stands for. */
  readonly bytes: Uint8Array;
  /** Of the level below. Empty for a chunk, whose level is 0. */
  readonly parts: readonly Value[];
}

export interface SharedForm {
  /** The first chunk stays in the entry's row: it begins with the id, so no other entry has it. */
  readonly beginning: Uint8Array;
  /** The rest, as values of one level. */
  readonly parts: readonly Value[];
}

export const valueHashBytes = 21;
/** With at least two parts in a list, no entry has so many chunks. */
export const levelMax = 16;
const listParts = { min: 2, usual: 6, max: 32 };

/** Takes two or more adjacent views of one array. */
export function sharedFormOf(chunks: readonly Uint8Array[]): SharedForm {
  let parts = chunks.slice(1).map((bytes): Value => ({ hash: chunkHash(bytes), bytes, parts: [] }));
  for (let level = 1; parts.length > listParts.usual; level += 1) parts = listsOf(parts, level);
  return { beginning: chunks[0] as Uint8Array, parts };
}

export function chunkHash(chunk: Uint8Array): Uint8Array {
  return hashOf(0, chunk);
}

function listsOf(values: readonly Value[], level: number): Value[] {
  const lists: Value[] = [];
  let start = 0;
  for (const [index, { hash }] of values.entries()) {
    const count = index + 1 - start;
    const isBoundary = count >= listParts.min && (hash[1] as number) % (listParts.usual - 1) === 0;
    if (!isBoundary && count < listParts.max && index + 1 < values.length) continue;
    lists.push(listOf(values.slice(start, index + 1), level));
    start = index + 1;
  }
  return lists;
}

function listOf(parts: readonly Value[], level: number): Value {
  const { buffer, byteOffset } = (parts[0] as Value).bytes;
  const length = parts.reduce((sum, { bytes }) => sum + bytes.length, 0);
  const hash = hashOf(level, Buffer.concat(parts.map((part) => part.hash)));
  return { hash, bytes: new Uint8Array(buffer, byteOffset, length), parts };
}

function hashOf(level: number, content: Uint8Array): Uint8Array {
  const hash = new Uint8Array(valueHashBytes);
  hash[0] = level;
  hash.set(Bun.CryptoHasher.hash("sha256", content).subarray(0, valueHashBytes - 1), 1);
  return hash;
}
