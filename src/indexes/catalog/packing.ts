/**
 * The numbers, texts and context ids of which stored rows consist.
 *
 * @module
 */

import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { VarintWriter } from "../search/segments/format/varints.ts";

/** The two lowest bits of a packed number. Durations in milliseconds and costs are mostly millionths. */
const numberForms = { whole: 0, negative: 1, millionths: 2, double: 3 } as const;
/** The two lowest bits of a packed id: what follows the text after its shared beginning. */
const idForms = { nothing: 0, traceId: 1, name: 2 } as const;
const forms = 4;
const magnitudeMax = 2 ** 50;
const traceIdBytes = 16;

const double = new Float64Array(1);
const doubleHalves = new Int32Array(double.buffer);

/** The names that were read last, by a hash of their bytes. Few names of models and tools fill most rows. */
const knownNames: string[] = Array.from({ length: 1024 }, () => "");
const knownNameBytesMax = 100;

export class Packer extends VarintWriter {
  /** Takes any number. */
  number(value: number): void {
    const millionths = Math.round(value * 1e6);
    if (Number.isInteger(value) && Math.abs(value) < magnitudeMax)
      this.varint(Math.abs(value) * forms + (value < 0 ? numberForms.negative : numberForms.whole));
    else if (value > 0 && millionths < magnitudeMax && millionths / 1e6 === value)
      this.varint(millionths * forms + numberForms.millionths);
    else {
      this.varint(numberForms.double);
      this.double(value);
    }
  }

  double(value: number): void {
    double[0] = value;
    for (const half of doubleHalves) this.fixed(half, 4);
  }

  text(value: string): void {
    this.sized(encodeUtf8(value));
  }

  texts(values: readonly string[]): void {
    this.varint(values.length);
    for (const value of values) this.text(value);
  }

  /** Leaves out the beginning that each id shares with the one before it, and the last part of `mainId`. */
  ids(ids: readonly string[], mainId: string): void {
    const name = conversationSegmentOf(mainId);
    this.varint(ids.length);
    let previous = mainId;
    for (const id of ids) {
      const traceId = /\/([\da-f]{32})$/.exec(id)?.[1] ?? "";
      const head = id.slice(0, id.length - traceId.length);
      const shared = sharedLength(previous, head);
      const nameAt = head.indexOf(name, shared);
      if (traceId !== "") {
        this.varint(shared * forms + idForms.traceId);
        this.text(head.slice(shared));
        this.raw(Buffer.from(traceId, "hex"));
      } else if (nameAt >= 0) {
        this.varint(shared * forms + idForms.name);
        this.text(id.slice(shared, nameAt));
        this.text(id.slice(nameAt + name.length));
      } else {
        this.varint(shared * forms + idForms.nothing);
        this.text(id.slice(shared));
      }
      previous = id;
    }
  }

  /** Writes a part that a reader can pass over. */
  section(write: (packer: Packer) => void): void {
    const inner = new Packer();
    write(inner);
    this.varint(inner.length);
    this.drain(inner);
  }
}

/** Reads bytes whose checksum was right. The usual cases are short methods, which the compiler can inline. */
export class Unpacker {
  declare bytes: Uint8Array;
  declare at: number;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  /** Takes one below 2^31, so that it is computed in integers. */
  varint(): number {
    const { bytes } = this;
    let { at } = this;
    let byte = bytes[at++] ?? 0;
    let value = byte & 127;
    for (let shift = 7; byte >= 128; shift += 7) {
      byte = bytes[at++] ?? 0;
      value |= (byte & 127) << shift;
    }
    this.at = at;
    return value;
  }

  number(): number {
    const { bytes } = this;
    let { at } = this;
    let byte = bytes[at++] ?? 0;
    const form = byte & (forms - 1);
    let magnitude = (byte & 127) >> 2;
    for (let unit = 32; byte >= 128; unit *= 128) {
      byte = bytes[at++] ?? 0;
      magnitude += (byte & 127) * unit;
    }
    this.at = at;
    return form === numberForms.whole ? magnitude : this.#rareNumber(form, magnitude);
  }

  int32(): number {
    const { bytes, at } = this;
    this.at = at + 4;
    return (
      (bytes[at] ?? 0) |
      ((bytes[at + 1] ?? 0) << 8) |
      ((bytes[at + 2] ?? 0) << 16) |
      ((bytes[at + 3] ?? 0) << 24)
    );
  }

  double(): number {
    doubleHalves[0] = this.int32();
    doubleHalves[1] = this.int32();
    return double[0] ?? 0;
  }

  text(): string {
    return this.#decoded("utf8", this.varint());
  }

  /** Like `text`, and several times as fast for a short text of ASCII that it has read before. */
  name(): string {
    const length = this.varint();
    if (length > knownNameBytesMax) return this.#decoded("utf8", length);
    const { bytes, at } = this;
    let hash = 0;
    for (let i = 0; i < length; i += 1) hash = (Math.imul(hash, 31) + (bytes[at + i] ?? 0)) | 0;
    const slot = hash & (knownNames.length - 1);
    const known = knownNames[slot] ?? "";
    let isKnown = known.length === length;
    for (let i = 0; isKnown && i < length; i += 1) isKnown = known.charCodeAt(i) === bytes[at + i];
    if (isKnown) {
      this.at += length;
      return known;
    }
    const name = this.#decoded("utf8", length);
    if (name.length === length) knownNames[slot] = name;
    return name;
  }

  texts(): string[] {
    const texts: string[] = [];
    for (let left = this.varint(); left > 0; left -= 1) texts.push(this.text());
    return texts;
  }

  ids(mainId: string): string[] {
    const ids: string[] = [];
    let id = mainId;
    for (let left = this.varint(); left > 0; left -= 1) {
      const packed = this.varint();
      id = id.slice(0, packed >> 2) + this.text();
      if (packed % forms === idForms.traceId) id += this.#decoded("hex", traceIdBytes);
      if (packed % forms === idForms.name) id += conversationSegmentOf(mainId) + this.text();
      ids.push(id);
    }
    return ids;
  }

  /** Passes over a section, and returns the offset of its contents. */
  skipSection(): number {
    const length = this.varint();
    this.at += length;
    return this.at - length;
  }

  #rareNumber(form: number, magnitude: number): number {
    if (form === numberForms.negative) return -magnitude;
    return form === numberForms.millionths ? magnitude / 1e6 : this.double();
  }

  /** A view of the bytes would cost more than their decoding. */
  #decoded(encoding: "utf8" | "hex", length: number): string {
    if (length === 0) return "";
    this.at += length;
    return (Buffer.prototype as Buffer).toString.call(this.bytes, encoding, this.at - length, this.at);
  }
}

/** It does not end within a character. */
function sharedLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one.codePointAt(length) === other.codePointAt(length)) length += 1;
  return length;
}
