/**
 * Reads the msgpack of LangGraph for Python as JSON values. An object becomes its fields, and bytes become null.
 *
 * @module
 */

import { documentLimits } from "../../../search/documents/document-limits.ts";
import { scalarText } from "../../../search/documents/payload.ts";

const [numpyArrayCode, deltaSnapshotCode] = [6, 7];
const utf8 = new TextDecoder();

/** Returns undefined for bytes that are no msgpack, or are past a limit. */
export function unpacked(bytes: Uint8Array): unknown {
  try {
    return new Unpacker(bytes).value(0);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Throws RangeError for bad input. */
class Unpacker {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;
  #values = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  value(depth: number): unknown {
    this.#values += 1;
    if (depth > documentLimits.parsedDepthMax || this.#values > documentLimits.parsedValuesMax)
      throw new RangeError("msgpack is too deep or has too many values");
    const head = this.#unsigned(1);
    if (head < 0x80) return head;
    if (head < 0x90) return this.#map(head - 0x80, depth);
    if (head < 0xa0) return this.#list(head - 0x90, depth);
    if (head < 0xc0) return this.#text(head - 0xa0);
    if (head === 0xc0) return null;
    if (head === 0xc1) throw new RangeError("msgpack has no type 0xc1");
    if (head < 0xc4) return head === 0xc3;
    if (head < 0xc7) return this.#skip(this.#unsigned(1 << (head - 0xc4)));
    if (head < 0xca) return this.#extension(this.#unsigned(1 << (head - 0xc7)), depth);
    if (head === 0xca) return this.#view.getFloat32(this.#take(4));
    if (head === 0xcb) return this.#view.getFloat64(this.#take(8));
    if (head < 0xd4) return this.#integer(1 << (head & 3), head >= 0xd0);
    if (head < 0xd9) return this.#extension(1 << (head - 0xd4), depth);
    if (head < 0xdc) return this.#text(this.#unsigned(1 << (head - 0xd9)));
    if (head < 0xde) return this.#list(this.#unsigned(2 << (head - 0xdc)), depth);
    if (head < 0xe0) return this.#map(this.#unsigned(2 << (head - 0xde)), depth);
    return head - 0x100;
  }

  #list(length: number, depth: number): unknown[] {
    const items: unknown[] = [];
    while (items.length < length) items.push(this.value(depth + 1));
    return items;
  }

  #map(length: number, depth: number): unknown {
    const members: [string, unknown][] = [];
    while (members.length < length) {
      const name = this.value(depth + 1);
      members.push([scalarText(name) ?? String(members.length), this.value(depth + 1)]);
    }
    return Object.fromEntries(members);
  }

  /** The content of an object's extension is its module, its class and its fields. */
  #extension(length: number, depth: number): unknown {
    const code = this.#unsigned(1);
    if (code === numpyArrayCode || code > deltaSnapshotCode) return this.#skip(length);
    const end = this.#at + length;
    const content = this.value(depth + 1);
    if (this.#at !== end) throw new RangeError("an extension of msgpack has a wrong length");
    if (code === deltaSnapshotCode || !Array.isArray(content)) return content;
    const [module, , fields = null] = content as unknown[];
    const isMessage = typeof module === "string" && module.startsWith("langchain_core.messages");
    // A message gets the form that it has in JSON.
    return isMessage ? { lc: 1, kwargs: fields } : fields;
  }

  /** Returns the digits of an integer that a number cannot hold. */
  #integer(length: number, isSigned: boolean): number | string {
    const start = this.#take(length);
    const bits = this.#bytes.subarray(start, this.#at).reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
    const value = isSigned ? BigInt.asIntN(8 * length, bits) : bits;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }

  #unsigned(length: number): number {
    const start = this.#take(length);
    if (length === 1) return this.#view.getUint8(start);
    return length === 2 ? this.#view.getUint16(start) : this.#view.getUint32(start);
  }

  #text(length: number): string {
    const start = this.#take(length);
    return utf8.decode(this.#bytes.subarray(start, this.#at));
  }

  #skip(length: number): null {
    this.#take(length);
    return null;
  }

  /** Returns the position of the next bytes, and passes over them. */
  #take(length: number): number {
    if (length > this.#bytes.length - this.#at) throw new RangeError("msgpack is cut off");
    this.#at += length;
    return this.#at - length;
  }
}
