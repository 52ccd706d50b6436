import {
  entryTag,
  fieldSize,
  varintHalvesSize,
  writeVarint,
  writeVarintHalves,
} from "../../../core/entry-wire.ts";

/** Where the fields of one entry are in a block. */
export interface EntryPlaces {
  readonly keyAt: number;
  readonly keyBytes: number;
  /** Where sequence, time and Lamport time are, 8 bytes each. */
  readonly numbersAt: number;
  /** Where the first metadata pair begins. */
  readonly metadataAt: number;
  readonly metadataCount: number;
  readonly payload: Uint8Array;
}

/** Fills `wire` with the protobuf encoding of an entry, as `encodeEntry` writes it, made of the bytes of its record. */
export function writeWire(wire: Uint8Array, id: Uint8Array, block: Uint8Array, places: EntryPlaces): void {
  const { keyAt, keyBytes, numbersAt, metadataAt, metadataCount, payload } = places;
  let at = writeField(wire, 0, entryTag.id, id, 0, id.length);
  if (keyBytes > 0) at = writeField(wire, at, entryTag.key, block, keyAt, keyBytes);
  if (payload.length > 0) {
    wire[at] = entryTag.payload;
    at = writeVarint(wire, at + 1, payload.length);
    wire.set(payload, at);
    at += payload.length;
  }
  at = writeNumber(wire, at, entryTag.sequence, block, numbersAt);
  at = writeNumber(wire, at, entryTag.appendedAtNs, block, numbersAt + 8);
  let pairAt = metadataAt;
  for (let pair = 0; pair < metadataCount; pair += 1) {
    const nameBytes = readU32(block, pairAt);
    const valueAt = pairAt + 4 + nameBytes;
    const valueBytes = readU32(block, valueAt);
    wire[at] = entryTag.metadata;
    at = writeVarint(wire, at + 1, fieldSize(nameBytes) + fieldSize(valueBytes));
    at = writeField(wire, at, entryTag.metadataName, block, pairAt + 4, nameBytes);
    at = writeField(wire, at, entryTag.metadataValue, block, valueAt + 4, valueBytes);
    pairAt = valueAt + 4 + valueBytes;
  }
  if (!isZero(block, numbersAt + 16)) writeNumber(wire, at, entryTag.lamport, block, numbersAt + 16);
}

export function wireBytes(idBytes: number, block: Uint8Array, places: EntryPlaces): number {
  const { keyBytes, numbersAt, metadataAt, metadataCount, payload } = places;
  let bytes =
    fieldSize(idBytes) + numberFieldBytes(block, numbersAt) + numberFieldBytes(block, numbersAt + 8);
  if (keyBytes > 0) bytes += fieldSize(keyBytes);
  if (payload.length > 0) bytes += fieldSize(payload.length);
  let pairAt = metadataAt;
  for (let pair = 0; pair < metadataCount; pair += 1) {
    const nameBytes = readU32(block, pairAt);
    const valueBytes = readU32(block, pairAt + 4 + nameBytes);
    bytes += fieldSize(fieldSize(nameBytes) + fieldSize(valueBytes));
    pairAt += 8 + nameBytes + valueBytes;
  }
  return isZero(block, numbersAt + 16) ? bytes : bytes + numberFieldBytes(block, numbersAt + 16);
}

function isZero(block: Uint8Array, numberAt: number): boolean {
  return readU32(block, numberAt) === 0 && readI32(block, numberAt + 4) === 0;
}

function numberFieldBytes(block: Uint8Array, numberAt: number): number {
  return 1 + varintHalvesSize(readU32(block, numberAt), readI32(block, numberAt + 4) >>> 0);
}

function writeField(
  wire: Uint8Array,
  offset: number,
  tag: number,
  block: Uint8Array,
  start: number,
  bytes: number,
): number {
  wire[offset] = tag;
  return copyBytes(wire, writeVarint(wire, offset + 1, bytes), block, start, bytes);
}

function writeNumber(
  wire: Uint8Array,
  offset: number,
  tag: number,
  block: Uint8Array,
  numberAt: number,
): number {
  wire[offset] = tag;
  return writeVarintHalves(wire, offset + 1, readU32(block, numberAt), readI32(block, numberAt + 4) >>> 0);
}

/** Copies bytes and returns the offset after them. Few are copied one by one, which costs less than a view of them. */
export function copyBytes(
  target: Uint8Array,
  offset: number,
  source: Uint8Array,
  start: number,
  bytes: number,
): number {
  if (bytes > 48) target.set(source.subarray(start, start + bytes), offset);
  else for (let i = 0; i < bytes; i += 1) target[offset + i] = source[start + i] as number;
  return offset + bytes;
}

/** Tells whether `packed` has these bytes at an offset. */
export function isAt(packed: Uint8Array, offset: number, bytes: Uint8Array): boolean {
  for (let i = 0; i < bytes.length; i += 1) if (packed[offset + i] !== bytes[i]) return false;
  return true;
}

/** Returns the key before if it has these bytes too, else a copy of them. */
export function keyOf(before: Uint8Array, block: Uint8Array, at: number, bytes: number): Uint8Array {
  return before.length === bytes && isAt(block, at, before) ? before : block.slice(at, at + bytes);
}

/** Reads a big-endian integer. `DataView.getUint32` is slow for values from 2^31 on. */
export function readI32(bytes: Uint8Array, offset: number): number {
  const high = ((bytes[offset] as number) << 8) | (bytes[offset + 1] as number);
  const low = ((bytes[offset + 2] as number) << 8) | (bytes[offset + 3] as number);
  return (high << 16) | low;
}

/** For integers that are nearly always below 2^31: one that is not makes all callers compute with floating point. */
export function readU32(bytes: Uint8Array, offset: number): number {
  return readI32(bytes, offset) >>> 0;
}

const whole = new BigUint64Array(1);
const halves = new Int32Array(whole.buffer);

/** Not by `DataView.getBigUint64`, which kept its callers out of optimised code. Like the runtime, this needs a little-endian machine. */
export function readU64(bytes: Uint8Array, offset: number): bigint {
  halves[0] = readI32(bytes, offset + 4);
  halves[1] = readI32(bytes, offset);
  return whole[0] as bigint;
}

/** Writes a big-endian integer and returns the offset after it. */
export function writeU32(target: Uint8Array, offset: number, value: number): number {
  target[offset] = value >>> 24;
  target[offset + 1] = value >>> 16;
  target[offset + 2] = value >>> 8;
  target[offset + 3] = value;
  return offset + 4;
}
