/**
 * Where and how a store keeps its items. The Python store has the same layout: `test/vectors/store-layout.json` holds both to it.
 *
 * @module
 */

import { InvalidNamespaceError } from "@langchain/langgraph-checkpoint";
import type { LedgerEntry } from "../../../client/index.ts";
import { quote } from "../../../core/errors.ts";
import { utf8Length } from "../../../core/utf8.ts";
import { limits } from "../../../core/limits.ts";
import { encodeName, idOf, nameOf } from "../../names.ts";

/** Values of the metadata `kind`. The server finds metadata by its words, so each is one word that no query has. */
export const kinds = {
  /** An item that a query finds by its own payload. */
  indexedItem: "indexeditem",
  /** An item that a query finds by its texts, or not at all. */
  plainItem: "plainitem",
  /** One indexed text of the item that follows. */
  text: "indexedtext",
  deletion: "deleteditem",
  /** A later deadline for one version of an item. It has a key of its own. */
  refresh: "refresheditem",
} as const;

export const itemKinds: readonly string[] = [kinds.indexedItem, kinds.plainItem];
/** The newest entry of these kinds is the state of its key. */
export const stateKinds: readonly string[] = [...itemKinds, kinds.deletion];
export const allKinds: readonly string[] = [...stateKinds, kinds.text];

/** An entry and its context. */
export interface Located {
  readonly context: string;
  readonly entry: LedgerEntry;
  /** Of a ranked search. */
  readonly score?: number;
}

/** Leaves room in the metadata for a vector. */
const encodedKeyLengthMax = 8192;
/** No name looks like this. */
const emptyKeyName = "%";
const fieldSlots = 12;
/** In a slot that several fields of an item share. */
const anyValue = "*";

export function hasKind({ metadata }: LedgerEntry, wanted: readonly string[]): boolean {
  return wanted.includes(metadata["kind"] ?? "");
}

export function itemNameOf({ context, entry }: Located): string {
  return JSON.stringify([context, entry.key]);
}

/** The order of the server's search, whose index has times in milliseconds. */
export function bestFirst(a: Located, b: Located): number {
  return (b.score ?? 0) - (a.score ?? 0) || millisecondOf(b) - millisecondOf(a) || lastPlaceFirst(a, b);
}

/** The order of the server's `latest`, and of every search without a query. */
export function newestFirst(a: Located, b: Located): number {
  return Number(b.entry.appendedAtNs - a.entry.appendedAtNs) || lastPlaceFirst(a, b);
}

export function millisecondOf({ entry }: Located): number {
  return entry.time.getTime();
}

/** Context ids differ only in ASCII, so they compare like their bytes. */
function lastPlaceFirst(a: Located, b: Located): number {
  return (
    Number(b.context > a.context) - Number(b.context < a.context) ||
    Number(b.entry.sequence - a.entry.sequence)
  );
}

/** Every label ends with a slash, so the id is also the prefix of exactly this namespace and those below it. */
export function contextOf(prefix: string, namespace: readonly string[]): string {
  const context = prefix + namespace.map((label) => `${encodeName(label)}/`).join("");
  const bytes = utf8Length(context);
  if (bytes <= limits.contextIdBytesMax) return context;
  throw new InvalidNamespaceError(
    `the namespace ${quote(namespace.join("/"))} needs a context id of ${bytes} bytes, more than ${limits.contextIdBytesMax}: use fewer or shorter labels`,
  );
}

/** Returns undefined for a context that no store has made. */
export function namespaceOf(prefix: string, context: string): string[] | undefined {
  if (!context.startsWith(prefix) || !context.endsWith("/")) return undefined;
  const labels = context.slice(prefix.length, -1).split("/").map(idOf);
  return labels.every((label): label is string => label !== undefined && label !== "") ? labels : undefined;
}

export async function entryKeyOf(key: string): Promise<string> {
  return key === "" ? emptyKeyName : await nameOf(key);
}

/** Returns the metadata that has the whole key if the entry's key is cut. */
export function keyMetadata(key: string, entryKey: string): Record<string, string> {
  const name = encodeName(key);
  if (name.length > encodedKeyLengthMax)
    throw new RangeError(
      `the key ${quote(key)} has ${name.length} characters when percent-encoded, more than ${encodedKeyLengthMax}: use a shorter key`,
    );
  return name.length > entryKey.length ? { key: name } : {};
}

export function itemKeyOf({ key, metadata }: LedgerEntry): string {
  return key === emptyKeyName ? "" : (idOf(metadata["key"] ?? key) ?? key);
}

/**
 * Returns hashes of the top-level strings of a value, as metadata. They let the index narrow a filter also for texts and split values,
 * which have no `json` fields.
 */
export function fieldMetadata(value: Readonly<Record<string, unknown>>): Record<string, string> {
  const metadata: Record<string, string> = {};
  for (const [name, text] of Object.entries(value)) {
    if (typeof text !== "string") continue;
    const slot = slotOf(name);
    metadata[slot] = slot in metadata ? anyValue : hashOf(text);
  }
  return metadata;
}

/** Returns search filters that every entry of an item with these strings passes. */
export function fieldFilters(strings: readonly (readonly [string, string])[]): Record<string, string[]> {
  return Object.fromEntries(
    strings.map(([name, text]) => [`meta.${slotOf(name)}`, [hashOf(text), anyValue]]),
  );
}

function slotOf(name: string): string {
  return `field-${Number(hashOf(name)) % fieldSlots}`;
}

/** FNV-1a with 32 bits, of the percent-encoded first 64 code points. */
function hashOf(text: string): string {
  const start = Array.from(text.slice(0, 128)).slice(0, 64).join("");
  let hash = 0x81_1c_9d_c5;
  for (const ascii of encodeName(start)) hash = Math.imul(hash ^ ascii.charCodeAt(0), 0x01_00_01_93);
  return String(hash >>> 0);
}
