/**
 * Values on their way to another thread. A structured clone copies the whole buffer of every view and takes time for each array, so
 * all arrays of bytes in a value go into one buffer, which is transferred.
 *
 * @module
 */

type Bytes = Uint8Array | undefined;
type Fields = Readonly<Record<string, unknown>>;

export type RemoteFunction = (...args: readonly unknown[]) => Promise<unknown>;

type Shape =
  | { readonly kind: "plain"; readonly value: unknown }
  /** The next bytes of the buffer; a length of -1 is undefined. */
  | { readonly kind: "bytes"; readonly length: number }
  | { readonly kind: "list of bytes"; readonly lengths: Int32Array }
  | { readonly kind: "function"; readonly handle: number }
  | { readonly kind: "object"; readonly fields: readonly (readonly [string, Shape])[] }
  /** A list of objects, with one list for each field. */
  | {
      readonly kind: "table";
      readonly count: number;
      readonly columns: readonly (readonly [string, Shape])[];
    };

export interface Packed {
  readonly shapes: readonly Shape[];
  readonly buffer: ArrayBuffer;
}

/** `handleOf` numbers the functions among the values and the fields of object literals. Bytes deeper in a list than its items' fields are cloned. */
export function pack(values: readonly unknown[], handleOf: (callee: RemoteFunction) => number): Packed {
  const parts: Uint8Array[] = [];
  let total = 0;
  const lengthOf = (bytes: Bytes): number => {
    if (bytes === undefined) return -1;
    parts.push(bytes);
    total += bytes.length;
    return bytes.length;
  };
  const listShape = (items: readonly unknown[]): Shape => {
    if (items.every(isBytes)) return { kind: "list of bytes", lengths: new Int32Array(items.map(lengthOf)) };
    if (!isTable(items)) return { kind: "plain", value: items };
    const names = new Set<string>();
    for (const item of items) for (const name in item) names.add(name);
    const columns = [...names].map((name) => [name, listShape(items.map((item) => item[name]))] as const);
    return { kind: "table", count: items.length, columns };
  };
  const shapeOf = (value: unknown): Shape => {
    if (value instanceof Uint8Array) return { kind: "bytes", length: lengthOf(value) };
    if (typeof value === "function") return { kind: "function", handle: handleOf(value as RemoteFunction) };
    if (Array.isArray(value)) return listShape(value);
    if (!isPlainObject(value)) return { kind: "plain", value };
    const bound = (field: unknown): unknown => (typeof field === "function" ? field.bind(value) : field);
    return {
      kind: "object",
      fields: Object.entries(value).map(([name, field]) => [name, shapeOf(bound(field))]),
    };
  };
  const shapes = values.map(shapeOf);
  const bytes = new Uint8Array(total);
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return { shapes, buffer: bytes.buffer };
}

export interface Unpacking {
  /** True to give each array a buffer of its own, so that keeping one does not keep all. */
  readonly copies: boolean;
  readonly functionOf: (handle: number) => RemoteFunction;
}

export function unpack({ shapes, buffer }: Packed, { copies, functionOf }: Unpacking): unknown[] {
  let at = 0;
  const take = (length: number): Bytes => {
    if (length < 0) return undefined;
    const bytes = new Uint8Array(buffer, at, length);
    at += length;
    return copies ? bytes.slice() : bytes;
  };
  const valueOf = (shape: Shape): unknown => {
    if (shape.kind === "plain") return shape.value;
    if (shape.kind === "bytes") return take(shape.length);
    if (shape.kind === "list of bytes") return Array.from(shape.lengths, take);
    if (shape.kind === "function") return functionOf(shape.handle);
    if (shape.kind === "object")
      return Object.fromEntries(shape.fields.map(([name, field]) => [name, valueOf(field)]));
    const items = Array.from({ length: shape.count }, (): Record<string, unknown> => ({}));
    for (const [name, column] of shape.columns) {
      const values = valueOf(column) as readonly unknown[];
      for (const [index, item] of items.entries()) item[name] = values[index];
    }
    return items;
  };
  return shapes.map(valueOf);
}

function isBytes(value: unknown): value is Bytes {
  return value === undefined || value instanceof Uint8Array;
}

function isPlainObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/** The first item tells whether a list has bytes. */
function isTable(items: readonly unknown[]): items is readonly Fields[] {
  const [first] = items;
  if (!isPlainObject(first) || !Object.values(first).some((field) => field instanceof Uint8Array))
    return false;
  return items.every(isPlainObject);
}
