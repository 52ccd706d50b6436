/**
 * A Bloom filter of the words in the bytes of entries, which tells without parsing that they lack a value. A word is a run of ASCII
 * letters and digits. The filter has no text, and errs only towards "may have".
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { typeName, typeOf } from "../../../core/readable-payload.ts";
import { isPart, partListType } from "../../../core/split-values.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { BloomFilter } from "../../../system/bloom-filter.ts";

/** Returns false only if no entry of the filter can match. */
export type RawTest = (words: RawWords) => boolean;

const shape = { bitsPerHash: 12, probes: 4 };
const [seed, prime] = [0x811c9dc5, 0x01000193];
const [backslash, atSign, hyphen, underscore, brace, bracket] = [0x5c, 0x40, 0x2d, 0x5f, 0x7b, 0x5b];
const [smallE, smallU, nine] = [0x65, 0x75, 0x39];
/** Stands for a word like `1e3`, which may be another spelling of an integer. */
const exponentHash = 1;
const shortEscapes = new Set(encodeUtf8("bfnrt"));
/** By byte: the small letter or digit, or 0. */
const wordBytes = Uint8Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  return /[\dA-Za-z]/.test(character) ? character.toLowerCase().charCodeAt(0) : 0;
});

export class RawWords extends BloomFilter {
  /** True if a payload may have a value in another spelling: it is split, is no JSON, or escapes a letter. */
  readonly hidesWords: boolean;

  constructor(entries: readonly Entry[]) {
    const hashes = new Set<number>();
    let hidesWords = false;
    for (const entry of entries) {
      hashes.add(fieldHashOf("key", entry.key));
      for (const [name, value] of entry.metadata) hashes.add(fieldHashOf(`meta.${name}`, value));
      hidesWords ||= !isPlainJson(entry) || !addWords(hashes, entry.payload);
    }
    super(hashes, shape);
    this.hidesWords = hidesWords;
  }
}

/** Tests for one of the values anywhere in a payload, also in JSON within a string. Returns undefined if the bytes cannot tell. */
export function testOfValues(values: readonly string[]): RawTest | undefined {
  const spellings: number[][] = [];
  for (const value of values) {
    const isInteger = /^[1-9]\d{0,14}$/.test(value);
    if (value.includes("\\") || (!isInteger && !Number.isNaN(Number(value)))) return undefined;
    const hashes = new Set<number>();
    addWords(hashes, encodeUtf8(value));
    if (hashes.size === 0) return undefined;
    spellings.push([...hashes], ...(isInteger ? [[exponentHash]] : []));
  }
  return (words) => words.hidesWords || spellings.some((hashes) => hashes.every((hash) => words.has(hash)));
}

/** Takes the filters of a scan, all with `=`. Returns undefined if the bytes can tell none. */
export function testOfFilters(
  filters: readonly { readonly field: string; readonly values: readonly string[] }[],
): RawTest | undefined {
  const tests = filters.flatMap(({ field, values }): RawTest | [] => {
    if (field.startsWith("json.") || field === "span.conversation") return testOfValues(values) ?? [];
    // The list of a split value has another type than the value.
    if (field !== "key" && (!field.startsWith("meta.") || field === `meta.${typeName}`)) return [];
    const hashes = values.map((value) => fieldHashOf(field, value));
    return (words) => hashes.some((hash) => words.has(hash));
  });
  return tests.length === 0 ? undefined : (words) => tests.every((test) => test(words));
}

function isPlainJson(entry: Entry): boolean {
  const [first = brace] = entry.payload;
  return (first === brace || first === bracket) && !isPart(entry) && typeOf(entry.metadata) !== partListType;
}

function fieldHashOf(field: string, value: string): number {
  return Bun.hash.xxHash32(`${field}=${value}`) | 0;
}

/** Adds each word, the pairs around `-` or `_`, and each word with the `@` after it. Returns false if an escape may hide one. */
function addWords(hashes: Set<number>, bytes: Uint8Array): boolean {
  let [previous, joinedAt] = [0, -1];
  for (let at = 0; at < bytes.length;) {
    if (bytes[at] === backslash) {
      at = afterEscape(bytes, at);
      if (at < 0) return false;
      continue;
    }
    const start = at;
    let hash = seed;
    let [letters, lastLetter] = [0, 0];
    for (; at < bytes.length; at++) {
      const byte = wordBytes[bytes[at] ?? 0] ?? 0;
      if (byte === 0) break;
      hash = Math.imul(hash ^ byte, prime);
      if (byte <= nine) continue;
      letters += 1;
      lastLetter = byte;
    }
    if (at === start) {
      at += 1;
      continue;
    }
    hashes.add(hash);
    if (letters === 1 && lastLetter === smallE && (bytes[start] ?? 0) <= nine) hashes.add(exponentHash);
    if (start === joinedAt) hashes.add(Math.imul(previous, prime) ^ hash);
    const next = bytes[at];
    if (next === atSign) hashes.add(Math.imul(hash ^ atSign, prime));
    previous = hash;
    joinedAt = next === hyphen || next === underscore ? at + 1 : -1;
  }
  return true;
}

/** JSON within a string doubles its backslashes. Returns -1 for the escape of a character that counts. */
function afterEscape(bytes: Uint8Array, first: number): number {
  let at = first;
  while (bytes[at] === backslash) at += 1;
  if (bytes[at] !== smallU) return shortEscapes.has(bytes[at] ?? 0) ? at + 1 : at;
  const digits = String.fromCharCode(...bytes.subarray(at + 1, at + 5));
  if (!/^[\da-f]{4}$/i.test(digits)) return at;
  return /[\w@\\-]/.test(String.fromCharCode(Number.parseInt(digits, 16))) ? -1 : at + 5;
}
