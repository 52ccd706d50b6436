/**
 * Reads JSON in place. A value is a view of the payload, so it takes no memory, numbers keep their digits,
 * and a name that occurs twice keeps both values.
 *
 * @module
 */

import { isString, type Json, lineLengthMax, shortened, textOf } from "../../src/core/json-view.ts";
import { isJsonText } from "../../src/core/readable-payload.ts";

export type Member = readonly [name: Json | undefined, value: Json];

const space = 0x20;
const quote = 0x22;
const comma = 0x2c;
const colon = 0x3a;
const backslash = 0x5c;
const listStart = 0x5b;
const listEnd = 0x5d;
const objectStart = 0x7b;
const objectEnd = 0x7d;
const fieldsMax = 100;

export function trimmed(bytes: Uint8Array): Json {
  const isInk = (byte: number): boolean => byte > space;
  return bytes.subarray(bytes.findIndex(isInk), bytes.findLastIndex(isInk) + 1);
}

export function hasMembers(json: Json): boolean {
  return (json[0] === listStart || json[0] === objectStart) && trimmed(json.subarray(1)).length > 1;
}

/** Returns the members of a list or object from index `from` to before `to`, and how many it has in all. */
export function membersOf(json: Json, from: number, to: number): [Member[], number] {
  const members: Member[] = [];
  let total = 0;
  let name: Json | undefined;
  if (!hasMembers(json)) return [members, total];
  for (let at = 1, start = 1, depth = 0; at < json.length; at += 1) {
    const byte = json[at];
    if (byte === quote) {
      for (at += 1; at < json.length && json[at] !== quote; at += 1) if (json[at] === backslash) at += 1;
    } else if (byte === listStart || byte === objectStart) depth += 1;
    else if (depth > 0) {
      if (byte === listEnd || byte === objectEnd) depth -= 1;
    } else if (byte === colon || byte === comma || at === json.length - 1) {
      if (total >= from && total < to) {
        const value = trimmed(json.subarray(start, at));
        if (byte === colon) name = value;
        else members.push([name, value]);
      }
      if (byte !== colon) total += 1;
      start = at + 1;
    }
  }
  return [members, total];
}

/** Returns the items of a list. Any other value, and a list longer than `max`, is one item. */
export function itemsOf(json: Json | undefined, max: number): Json[] {
  if (json?.[0] !== listStart) return json ? [json] : [];
  const [members, total] = membersOf(json, 0, max);
  return total > max ? [json] : members.map(([, value]) => value);
}

/**
 * Returns the fields of an object by their names in camelCase, without those that are null.
 * An object with a repeated name is ambiguous: it has no fields here, and is therefore shown as JSON.
 */
export function fieldsOf(json: Json | undefined): Readonly<Record<string, Json | undefined>> {
  if (json?.[0] !== objectStart) return {};
  const [members, total] = membersOf(json, 0, fieldsMax);
  const fields = new Map(
    members.map(([name, value]) => [
      lineOf(name).replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
      value[0] === "null".charCodeAt(0) ? undefined : value,
    ]),
  );
  return fields.size === total ? Object.fromEntries(fields) : {};
}

/** Tells if an object repeats a name, of which `JSON.parse` would hide one value. */
export function isAmbiguous(json: Json): boolean {
  const names = json[0] === objectStart ? membersOf(json, 0, fieldsMax)[0].map(([name]) => lineOf(name)) : [];
  return new Set(names).size < names.length;
}

/** Returns the beginning of what a string says, or of any other value, evenly spaced. */
export function lineOf(json: Json | undefined): string {
  if (!json) return "";
  if (!hasMembers(json)) return shortened(textOf(json));
  const head = json.subarray(0, 8 * lineLengthMax);
  const line = new TextDecoder()
    .decode(head)
    .replaceAll(/"(?:[^"\\]|\\.)*(")?|\s+|([,:])/g, (token, closed?: string, mark?: string) =>
      closed ? JSON.stringify(JSON.parse(token)) : mark ? `${mark} ` : token.trim(),
    );
  return shortened(head.length < json.length ? `${line}…` : line);
}

/** Frameworks often store a list or an object as a string. */
export function unquoted(json: Json): Json {
  const text = isString(json) ? textOf(json) : "";
  return /^\s*[[{]/.test(text) && isJsonText(text) ? trimmed(new TextEncoder().encode(text)) : json;
}
