/**
 * Values on their way to another thread. A structured clone copies the whole buffer of every view and takes time for each array, so
 * all arrays of bytes in a value go into one buffer, which is transferred.
 *
 * @module
 */

import { joinBytes } from "../../../core/join-bytes.ts";

export type RemoteFunction = (...args: readonly unknown[]) => Promise<unknown>;

export interface Packed {
  /** The values, with a stand-in for each array of bytes and each function. */
  readonly shapes: readonly unknown[];
  readonly buffer: ArrayBuffer;
}

interface StandIn {
  /** The length of the next array in the buffer. */
  readonly $bytes?: number;
  readonly $handle?: number;
}

/** `handleOf` numbers the functions. Only lists and object literals are searched for bytes and functions. */
export function pack(values: readonly unknown[], handleOf: (callee: RemoteFunction) => number): Packed {
  const parts: Uint8Array[] = [];
  const shapeOf = (value: unknown, owner?: unknown): unknown => {
    if (typeof value === "function") return { $handle: handleOf(value.bind(owner) as RemoteFunction) };
    if (!(value instanceof Uint8Array)) return mapMembers(value, (member) => shapeOf(member, value));
    parts.push(value);
    return { $bytes: value.length };
  };
  const shapes = values.map((value) => shapeOf(value));
  return { shapes, buffer: joinBytes(parts).buffer as ArrayBuffer };
}

export interface Unpacking {
  /** True to give each array a buffer of its own, so that keeping one does not keep all. */
  readonly copies: boolean;
  readonly functionOf: (handle: number) => RemoteFunction;
}

export function unpack({ shapes, buffer }: Packed, { copies, functionOf }: Unpacking): unknown[] {
  let at = 0;
  const valueOf = (shape: unknown): unknown => {
    const { $bytes, $handle } = (shape ?? {}) as StandIn;
    if ($handle !== undefined) return functionOf($handle);
    if ($bytes === undefined) return mapMembers(shape, valueOf);
    const bytes = new Uint8Array(buffer, at, $bytes);
    at += $bytes;
    return copies ? bytes.slice() : bytes;
  };
  return shapes.map(valueOf);
}

/** Returns a copy of a list or an object literal with changed members, and any other value as it is. */
function mapMembers(value: unknown, change: (member: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map(change);
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  const copy: Record<string, unknown> = { ...value };
  for (const name in copy) copy[name] = change(copy[name]);
  return copy;
}
