/**
 * Protobuf messages between nodes, each described once for both directions. They are checked while they are read, so that none
 * takes more memory than it may; what is read keeps views of the bytes.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { asError } from "../../core/errors.ts";
import { assert } from "../../core/assert.ts";
import { writeVarint } from "../../core/entry-wire.ts";
import { decodeUtf8, utf8Length, writeUtf8 } from "../../core/utf8.ts";

/** How values of one type travel. */
export interface Wire<T> {
  readonly type: WireType;
  write(writer: Writer, value: T): void;
  /** Reads a value, which ends at `end` if its type has a length. Throws if it is none. */
  read(reader: Reader, end: number): T;
}

/** The type of the values that a wire carries. */
export type Carried<Of> = Of extends Wire<infer Value> ? Readonly<Value> : never;

/** One field of a message. */
export interface Field<T> {
  readonly number: number;
  /** Stands for one that did not come; undefined if `complete` tells. */
  readonly absent?: T;
  /** Returns what stands for one that did not come. Throws if it must. */
  readonly complete?: () => T;
  write(writer: Writer, value: T): void;
  /** `before` is what has come of it already. */
  read(reader: Reader, type: number, end: number, before: T): T;
}

type Fields<T> = { readonly [Name in keyof T]-?: Field<T[Name]> };

/** Says what is wrong with a message, and by and by where. */
export class Unfit extends Error {
  readonly facts: { readonly value?: string | number; readonly limit?: number };
  field: string;

  constructor(why: string, facts: Unfit["facts"] = {}, field = "") {
    super(why);
    this.facts = facts;
    this.field = field;
  }
}

/** A value, and where its bytes are in the message. */
interface Recurring {
  readonly wire: Wire<string>;
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

const recurringMax = 16;

class Reader extends BinaryReader {
  /** Elements that are counted in the whole message. */
  counted = 0;
  readonly #bytes: Uint8Array;
  #recurring: Recurring[] | undefined;

  constructor(bytes: Uint8Array) {
    super(bytes);
    this.#bytes = bytes;
  }

  /** Most integers are small, and need no bigint. */
  uint(): number {
    for (let index = 0, value = 0; index < 4; index += 1) {
      const byte = this.#bytes[this.pos + index] ?? 0x80;
      value |= (byte & 0x7f) << (7 * index);
      if (byte >= 0x80) continue;
      this.pos += index + 1;
      return value;
    }
    return Number(this.uint64());
  }

  /** Reads a value, or returns the one that the same bytes gave earlier in this message. */
  recurring(wire: Wire<string>, end: number): string {
    const start = this.pos;
    for (const known of (this.#recurring ??= [])) {
      if (known.wire !== wire || !this.#repeats(known, end)) continue;
      this.pos = end;
      return known.value;
    }
    const value = wire.read(this, end);
    if (this.#recurring.length < recurringMax) this.#recurring.push({ wire, value, start, end });
    return value;
  }

  #repeats(known: Recurring, end: number): boolean {
    const length = end - this.pos;
    if (known.end - known.start !== length) return false;
    for (let at = 0; at < length; at += 1)
      if (this.#bytes[known.start + at] !== this.#bytes[this.pos + at]) return false;
    return true;
  }

  /** Reads the tag at `start` again, for whoever skips its field. */
  tagAt(start: number): [WireType, number] {
    this.pos = start;
    const [number, type] = this.tag();
    return [type, number];
  }

  /** Returns a view of what is left up to `end`. */
  rest(end: number): Uint8Array {
    const rest = this.#bytes.subarray(this.pos, end);
    this.pos = end;
    return rest;
  }
}

/** Lengths of messages take so many bytes, so that they can be filled in afterwards; readers of protobuf take them so. */
const lengthBytes = 4;
/** Room for a short message, and for the short fields after a long one. */
const spareBytes = 256;
/** Below this size a buffer grows fourfold, because allocating costs more than the room. */
const quickGrowthBytes = 64 * 1024;

/** The writer of protobuf-es copies long bytes several times. */
class Writer {
  #bytes = new Uint8Array(spareBytes);
  #at = 0;
  #recurring: Recurring[] | undefined;

  /** Writes a safe integer that is not negative. */
  uint(value: number): void {
    this.#grow(8);
    this.#at = writeVarint(this.#bytes, this.#at, value);
  }

  double(value: number): void {
    this.#grow(8);
    new DataView(this.#bytes.buffer).setFloat64(this.#at, value, true);
    this.#at += 8;
  }

  bytes(value: Uint8Array): void {
    this.uint(value.length);
    this.#grow(value.length);
    this.#bytes.set(value, this.#at);
    this.#at += value.length;
  }

  /** Writes well-formed text. */
  text(value: string): void {
    const length = utf8Length(value);
    this.uint(length);
    this.#grow(length);
    this.#at = writeUtf8(this.#bytes, this.#at, value);
  }

  /** Writes a value, or copies the bytes that it has earlier in this message. */
  recurring(wire: Wire<string>, value: string): void {
    const start = this.#at;
    for (const known of (this.#recurring ??= [])) {
      if (known.wire !== wire || known.value !== value) continue;
      this.#grow(known.end - known.start);
      this.#bytes.copyWithin(start, known.start, known.end);
      this.#at += known.end - known.start;
      return;
    }
    wire.write(this, value);
    if (this.#recurring.length < recurringMax) this.#recurring.push({ wire, value, start, end: this.#at });
  }

  /** Writes what `write` writes, behind its length. */
  message(write: () => void): void {
    this.#grow(lengthBytes);
    const start = (this.#at += lengthBytes);
    write();
    const length = this.#at - start;
    assert(length < 2 ** (7 * lengthBytes), "a message fits its length");
    for (let index = 0; index < lengthBytes; index += 1) {
      const more = index < lengthBytes - 1 ? 0x80 : 0;
      this.#bytes[start - lengthBytes + index] = ((length >>> (7 * index)) & 0x7f) | more;
    }
  }

  /** Returns the one message that was written, without its length. */
  finish(): Uint8Array {
    // A view of a small array costs more than a copy.
    if (this.#at <= spareBytes) return this.#bytes.slice(lengthBytes, this.#at);
    return this.#bytes.subarray(lengthBytes, this.#at);
  }

  #grow(more: number): void {
    const needed = this.#at + more;
    if (needed <= this.#bytes.length) return;
    const { length } = this.#bytes;
    const bytes = new Uint8Array(Math.max(needed + spareBytes, length * (length < quickGrowthBytes ? 4 : 2)));
    bytes.set(this.#bytes);
    this.#bytes = bytes;
  }
}

/** Returns a message as it travels. */
export function encode<T>(wire: Wire<T>, value: T): Uint8Array {
  const writer = new Writer();
  wire.write(writer, value);
  return writer.finish();
}

/** Throws LedgerError INVALID_ARGUMENT PEER_MESSAGE_INVALID naming the field at fault. */
export function decode<T>(wire: Wire<T>, bytes: Uint8Array): T {
  try {
    const reader = new Reader(bytes);
    return wire.read(reader, bytes.length);
  } catch (error) {
    if (!(error instanceof Unfit)) throw error;
    const { field, message: why, facts, cause } = error;
    const text = `${field} of a message between nodes ${why}`;
    throw refused("PEER_MESSAGE_INVALID", text, { field, ...facts }, { cause });
  }
}

/** A safe integer that is not negative. */
export function uint(max: number = Number.MAX_SAFE_INTEGER, min = 0): Wire<number> {
  return {
    type: WireType.Varint,
    write: (writer, value) => writer.uint(value),
    read(reader) {
      const value = reader.uint();
      if (value > max) throw new Unfit(`is ${value}, more than ${max}`, { value, limit: max });
      if (value < min) throw new Unfit(`is ${value}, less than ${min}`, { value, limit: min });
      return value;
    },
  };
}

export const bool: Wire<boolean> = {
  type: WireType.Varint,
  write: (writer, value) => writer.uint(value ? 1 : 0),
  read: (reader) => reader.bool(),
};

export const double: Wire<number> = {
  type: WireType.Bit64,
  write: (writer, value) => writer.double(value),
  read: (reader) => reader.double(),
};

export function bytes(max: number, min = 0): Wire<Uint8Array> {
  return {
    type: WireType.LengthDelimited,
    write: (writer, value) => writer.bytes(value),
    read(reader, end) {
      const length = end - reader.pos;
      if (length > max)
        throw new Unfit(`is ${length} bytes, more than ${max}`, { value: length, limit: max });
      if (length < min)
        throw new Unfit(`is ${length} bytes, less than ${min}`, { value: length, limit: min });
      return reader.rest(end);
    },
  };
}

/** Well-formed text. */
export function text(bytesMax: number, bytesMin = 0): Wire<string> {
  const inner = bytes(bytesMax, bytesMin);
  return {
    ...inner,
    write: (writer, value) => writer.text(value),
    read: (reader, end) => decodeUtf8(inner.read(reader, end)),
  };
}

/** What `wire` brings, as something else. `from` throws if it cannot be that. */
export function convert<T, Made>(wire: Wire<T>, from: (value: T) => Made, to: (made: Made) => T): Wire<Made> {
  return {
    type: wire.type,
    write: (writer, made) => wire.write(writer, to(made)),
    read: (reader, end) => from(wire.read(reader, end)),
  };
}

/** What `wire` brings, if `check` does not throw. */
export function checked<T>(wire: Wire<T>, check: (value: T) => void): Wire<T> {
  const read = (value: T): T => {
    check(value);
    return value;
  };
  return convert(wire, read, (value) => value);
}

/** For the few values that a message repeats many times: each is converted once. */
export function recurring(wire: Wire<string>): Wire<string> {
  assert(wire.type === WireType.LengthDelimited, "a recurring value has a length");
  return {
    type: wire.type,
    write: (writer, value) => writer.recurring(wire, value),
    read: (reader, end) => reader.recurring(wire, end),
  };
}

/** At most `max` of these come in one message, wherever they are in it. */
export function counted<T>(wire: Wire<T>, max: number): Wire<T> {
  return {
    ...wire,
    read(reader, end) {
      reader.counted += 1;
      if (reader.counted > max) throw new Unfit(`has more than ${max} elements`, { limit: max });
      return wire.read(reader, end);
    },
  };
}

/** A field that always comes, unless `absent` says what stands for it; then 0, false and what is empty are left out. */
export function field<T>(number: number, wire: Wire<T>, absent?: T): Field<T> {
  const isRequired = absent === undefined;
  return {
    number,
    ...(isRequired ? { complete: missing } : { absent }),
    write(writer, value) {
      if (isRequired || !isDefault(value)) put(writer, number, wire, value);
    },
    read: (reader, type, end) => take(reader, wire, type, end),
  };
}

function isDefault(value: unknown): boolean {
  return value instanceof Uint8Array ? value.length === 0 : value === 0 || value === "" || value === false;
}

export function optional<T>(number: number, wire: Wire<T>): Field<T | undefined> {
  return {
    number,
    absent: undefined,
    write(writer, value) {
      if (value !== undefined) put(writer, number, wire, value);
    },
    read: (reader, type, end) => take(reader, wire, type, end),
  };
}

export function list<T>(number: number, wire: Wire<T>, countMax: number): Field<readonly T[]> {
  return {
    number,
    complete: () => [],
    write(writer, values) {
      for (const value of values) put(writer, number, wire, value);
    },
    read(reader, type, end, before) {
      const values = (before ?? []) as T[];
      if (values.length >= countMax)
        throw new Unfit(`has more than ${countMax} elements`, { limit: countMax });
      values.push(take(reader, wire, type, end));
      return values;
    },
  };
}

/** A message of these fields. Others are passed over. */
export function message<T extends object>(fields: Fields<T>): Wire<T> {
  const named = Object.entries<Field<unknown>>(fields);
  const byNumber: [string, Field<unknown>][] = [];
  for (const entry of named) byNumber[entry[1].number] = entry;
  const blank = Object.fromEntries(named.map(([name, { absent }]) => [name, absent]));
  const incomplete = named.filter(([, { complete }]) => complete !== undefined);
  return {
    type: WireType.LengthDelimited,
    write(writer, value) {
      writer.message(() => {
        for (const [name, one] of named) one.write(writer, value[name as keyof T]);
      });
    },
    read(reader, end) {
      const value: Record<string, unknown> = { ...blank };
      let at = "tag";
      try {
        while (reader.pos < end) {
          at = "tag";
          const start = reader.pos;
          const tag = reader.uint();
          const number = Math.floor(tag / 8);
          const type = tag % 8;
          if (number === 0) throw new Unfit("has field number 0");
          const known = byNumber[number];
          at = known?.[0] ?? `field ${number}`;
          if (known === undefined) reader.skip(...reader.tagAt(start));
          else value[at] = known[1].read(reader, type, end, value[at]);
        }
        if (reader.pos !== end) throw new Unfit("is longer than what holds it");
        for (const [name, { complete }] of incomplete) {
          if (value[name] !== undefined) continue;
          at = name;
          value[name] = complete?.();
        }
      } catch (error) {
        throw within(at, error);
      }
      return value as T;
    },
  };
}

/** A message that has one of several fields, which says of what kind it is. */
export function choice<T extends { readonly kind: string }>(cases: {
  readonly [Kind in T["kind"]]: readonly [number, Wire<Omit<Extract<T, { readonly kind: Kind }>, "kind">>];
}): Wire<T> {
  const all = Object.entries(cases) as [T["kind"], readonly [number, Wire<object>]][];
  const fields = all.map(([kind, [number, wire]]) => [kind, optional(number, wire)] as const);
  const inner = message<Record<string, object | undefined>>(Object.fromEntries(fields));
  return convert(
    inner,
    (found) => {
      for (const [kind] of all) if (found[kind] !== undefined) return { kind, ...found[kind] } as T;
      throw new Unfit("is missing", {}, "result");
    },
    (value) => ({ [value.kind]: value }),
  );
}

function missing(): never {
  throw new Unfit("is missing");
}

function put<T>(writer: Writer, number: number, wire: Wire<T>, value: T): void {
  writer.uint(number * 8 + wire.type);
  wire.write(writer, value);
}

function take<T>(reader: Reader, wire: Wire<T>, type: number, outerEnd: number): T {
  const expected: number = wire.type;
  if (type !== expected) throw new Unfit(`has wire type ${type}, not ${expected}`);
  if (wire.type !== WireType.LengthDelimited) return wire.read(reader, outerEnd);
  const length = reader.uint32();
  const end = reader.pos + length;
  if (end > outerEnd) throw new Unfit("is longer than what holds it");
  return wire.read(reader, end);
}

/** Returns what `error` means for the message that has the field `name`. */
function within(name: string, error: unknown): Unfit {
  const unfit = error instanceof Unfit ? error : new Unfit(`cannot be read: ${asError(error).message}`);
  const own = name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  unfit.field = unfit.field === "" ? own : `${own}.${unfit.field}`;
  return unfit;
}
