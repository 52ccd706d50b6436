/**
 * Compares, measures and copies values that are made of scalars, bytes, lists and plain objects.
 *
 * @module
 */

import { isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { asWritten } from "../../../core/written-numbers.ts";

const valueBytes = 8;

/** The order of members and the spelling of numbers count, because evidence quotes them. */
export function isSameData(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false;
  if (one instanceof Uint8Array) return other instanceof Uint8Array && sameBytes(one, other);
  const [own, others] = [asWritten(one as JsonObject), asWritten(other as JsonObject)];
  if (Array.isArray(own))
    return (
      Array.isArray(others) &&
      own.length === others.length &&
      own.every((item, at) => isSameData(item, others[at]))
    );
  const [names, otherNames] = [Object.keys(own), Object.keys(others)];
  if (Array.isArray(other) || names.length !== otherNames.length) return false;
  return names.every((name, at) => name === otherNames[at] && isSameData(own[name], others[name]));
}

/** FNV-1a of all texts and bytes. */
export function hashOfData(value: unknown, start = 0x811c9dc5): number {
  const prime = 0x01000193;
  let hash = start;
  if (typeof value === "string")
    for (let at = 0; at < value.length; at++) hash = Math.imul(hash ^ value.charCodeAt(at), prime);
  else if (value instanceof Uint8Array) for (const byte of value) hash = Math.imul(hash ^ byte, prime);
  else if (typeof value === "object" && value !== null)
    for (const member of Object.values(value)) hash = hashOfData(member, hash);
  return Math.imul(hash ^ Number(value === true), prime);
}

export function sizeOfData(value: unknown): number {
  if (typeof value === "string" || value instanceof Uint8Array) return valueBytes + value.length;
  if (typeof value !== "object" || value === null) return valueBytes;
  return Object.values(value).reduce((sum: number, member) => sum + sizeOfData(member), valueBytes);
}

/** A substring or a view keeps all of its source in memory, and its copy does not. */
export function copyOfData<Value>(value: Value): Value {
  if (typeof value === "string") return JSON.parse(JSON.stringify(value)) as Value;
  if (value instanceof Uint8Array) return new Uint8Array(value) as Value;
  if (Array.isArray(value)) return asWritten(value).map(copyOfData) as Value;
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(asWritten(value)).map(([name, member]) => [name, copyOfData(member)]),
  ) as Value;
}
