/**
 * Safe integers in seven bits a byte, the lowest first.
 *
 * @module
 */

/** Writes into one array that doubles when full. */
export class VarintWriter {
  #bytes: Uint8Array = new Uint8Array(256);
  length: number = 0;

  varint(value: number): void {
    let rest = value;
    for (; rest > 0x7fff_ffff; rest = Math.floor(rest / 128)) this.fixed((rest & 127) | 128, 1);
    this.varint32(rest);
  }

  /** As `varint` for the low 32 bits of `value`, without sign. It is quicker, because the runtime can use integers throughout. */
  varint32(value: number): void {
    this.#reserve(5);
    const bytes = this.#bytes;
    let at = this.length;
    let rest = value | 0;
    for (; (rest & ~127) !== 0; rest = (rest >>> 7) | 0) bytes[at++] = rest | 128;
    bytes[at++] = rest;
    this.length = at;
  }

  /** Writes `width` bytes, at most four, the lowest first. */
  fixed(value: number, width: number): void {
    this.#reserve(width);
    for (let i = 0; i < width; i += 1) this.#bytes[this.length++] = value >> (8 * i);
  }

  raw(source: Uint8Array, from: number = 0, to: number = source.length): void {
    this.#reserve(to - from);
    const bytes = this.#bytes;
    let at = this.length;
    for (let i = from; i < to; i += 1) bytes[at++] = source[i] ?? 0;
    this.length = at;
  }

  /** Writes the length of `source`, then its bytes. */
  sized(source: Uint8Array): void {
    this.varint(source.length);
    this.raw(source);
  }

  /** Moves all bytes of `source` to this writer. */
  drain(source: VarintWriter): void {
    this.raw(source.#bytes, 0, source.length);
    source.length = 0;
  }

  /** Returns a copy of the bytes, and empties the writer. */
  take(): Uint8Array {
    const copy = this.#bytes.slice(0, this.length);
    this.length = 0;
    return copy;
  }

  #reserve(more: number): void {
    if (this.length + more > this.#bytes.length) this.#grow(more);
  }

  #grow(more: number): void {
    const larger = new Uint8Array(Math.max(this.length + more, 2 * this.#bytes.length));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}

/** Reads bytes whose checksum was right. Past their end it reads zeros. */
export class VarintReader {
  at: number = 0;
  bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get isDone(): boolean {
    return this.at >= this.bytes.length;
  }

  varint(): number {
    const { bytes } = this;
    let byte = bytes[this.at++] ?? 0;
    if (byte < 128) return byte;
    let value = byte & 127;
    for (let shift = 7; shift < 28; shift += 7) {
      byte = bytes[this.at++] ?? 0;
      value |= (byte & 127) << shift;
      if (byte < 128) return value;
    }
    return value + this.varint() * 2 ** 28;
  }

  /** Reads what `VarintWriter.varint32` wrote, as a signed integer. */
  varint32(): number {
    const { bytes } = this;
    let { at } = this;
    let byte = bytes[at++] ?? 0;
    let value = byte & 127;
    for (let shift = 7; byte > 127; shift += 7) {
      byte = bytes[at++] ?? 0;
      value |= (byte & 127) << shift;
    }
    this.at = at;
    return value;
  }

  /** Returns a view of bytes that `VarintWriter.sized` wrote. */
  sized(): Uint8Array {
    const length = this.varint();
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
}
