/**
 * Reads msgpack as JSON values, within limits.
 *
 * @module
 */

import { kindOf, MsgpackReader } from "./msgpack-reader.ts";

export interface UnpackOptions {
  readonly depthMax: number;
  readonly valuesMax: number;
  /** The value of bytes, and of an extension that is not nested. */
  readonly opaque: unknown;
  /** Tells if the content of an extension is msgpack again. */
  readonly isNested: (code: number) => boolean;
  /** Returns the value of a nested extension. */
  readonly extensionOf: (code: number, content: unknown) => unknown;
}

const utf8 = new TextDecoder();

/** Returns undefined for bytes that are no msgpack, or are past a limit. */
export function unpackValue(bytes: Uint8Array, options: UnpackOptions): unknown {
  const unpacker = new Unpacker(options).over(bytes, 0, bytes.length);
  const value = unpacker.value(0);
  return unpacker.problem === undefined ? value : undefined;
}

class Unpacker extends MsgpackReader {
  readonly #options: UnpackOptions;
  #values = 0;

  constructor(options: UnpackOptions) {
    super();
    this.#options = options;
  }

  value(depth: number): unknown {
    this.#values += 1;
    if (depth > this.#options.depthMax || this.#values > this.#options.valuesMax) this.fail();
    const head = this.byte();
    const kind = kindOf(head);
    if (kind === undefined) this.fail();
    const size = this.size(head);
    if (!this.has(size)) return null;
    if (kind === "array") return this.#list(size, depth);
    if (kind === "map") return this.#map(size, depth);
    if (kind === "extension") return this.#extension(size, depth);
    if (kind === "boolean") return head === 0xc3;
    if (kind === "integer" && size === 0) return head < 0x80 ? head : head - 0x100;
    const content = this.bytes.subarray(this.pass(size), this.offset);
    if (kind === "integer") return integerOf(content, head >= 0xd0);
    if (kind === "float") return floatOf(content);
    if (kind === "bytes") return this.#options.opaque;
    return kind === "text" ? utf8.decode(content) : null;
  }

  #list(length: number, depth: number): unknown[] {
    const items: unknown[] = [];
    while (items.length < length && this.problem === undefined) items.push(this.value(depth + 1));
    return items;
  }

  #map(length: number, depth: number): unknown {
    const members: [string, unknown][] = [];
    while (members.length < length && this.problem === undefined) {
      const name = this.value(depth + 1);
      members.push([
        String(typeof name === "object" && name !== null ? members.length : name),
        this.value(depth + 1),
      ]);
    }
    return Object.fromEntries(members);
  }

  #extension(length: number, depth: number): unknown {
    const code = this.byte();
    if (!this.#options.isNested(code)) {
      this.pass(length);
      return this.#options.opaque;
    }
    const end = this.offset + length;
    const content = this.value(depth + 1);
    if (this.offset !== end) this.fail();
    return this.#options.extensionOf(code, content);
  }
}

/** Returns the digits of an integer that a number cannot hold. */
function integerOf(bytes: Uint8Array, isSigned: boolean): number | string {
  const bits = bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  const value = isSigned ? BigInt.asIntN(8 * bytes.length, bits) : bits;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

function floatOf({ buffer, byteOffset, length }: Uint8Array): number {
  const view = new DataView(buffer, byteOffset, length);
  return length === 4 ? view.getFloat32(0) : view.getFloat64(0);
}
