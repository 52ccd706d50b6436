/**
 * The entries of a session: items and markers. The Python adapter has the same layout; test/vectors/openai-session.json has cases.
 *
 * @module
 */

import type { LedgerEntry } from "../../client/index.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { labelsMetadataName } from "../labels.ts";
import { encodeName } from "../names.ts";
import { userMetadataName } from "../user.ts";
import { formerSequenceOf } from "./re-appended.ts";

export const markerKey = "marker";
/** The metadata `sdk` of the items that this adapter writes. */
export const ownSdk = "javascript";
const itemKeyPrefix = "item:";
const typeLengthMax = 64;

/** Sequences, both inclusive. */
export type Range = readonly [from: number, to: number];

/** A change of the history other than a plain append. */
export interface Marker {
  /** For people: readers use only the other fields. */
  readonly kind: "add" | "pop" | "clear" | "replace";
  /** The history has only items after this sequence, and those that later markers add. */
  readonly start: number;
  /** The added items stand directly after this sequence. */
  readonly through: number;
  readonly removes: readonly number[];
  /** Staged items, which count from this marker on. */
  readonly adds: readonly Range[];
  readonly operation?: Operation;
}

/** Identifies a transaction, so that a retry changes nothing. */
export interface Operation {
  readonly id: string;
  readonly digest: string;
}

export interface EncodedItem {
  readonly key: string;
  readonly payload: string;
  /** That of the original, if the item is a copy. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/** Returns the metadata that a copy of an item keeps. */
export function itemMetadataOf({ metadata }: LedgerEntry): Record<string, string> {
  const names = new Set(["sdk", userMetadataName, labelsMetadataName]);
  return Object.fromEntries(Object.entries(metadata).filter(([name]) => names.has(name)));
}

export function isItem({ key, metadata }: LedgerEntry): boolean {
  return key.startsWith(itemKeyPrefix) && metadata["sdk"] !== undefined;
}

/** A staged item counts only if a marker adds it. */
export function isStaged({ metadata }: LedgerEntry): boolean {
  return metadata["staged"] !== undefined;
}

/** Returns undefined for an entry that is not a valid marker. */
export function markerOf(entry: LedgerEntry): Marker | undefined {
  if (entry.key !== markerKey) return undefined;
  const marker: Partial<Record<keyof Marker, unknown>> =
    unlessThrown(() => entry.json<object | null>()) ?? {};
  const { start, through, removes, adds } = marker;
  const own = formerSequenceOf(entry.metadata) ?? entry.sequence;
  const areEarlier = (values: unknown): values is number[] =>
    Array.isArray(values) &&
    values.every((value: number) => Number.isInteger(value) && value >= 0 && value < own);
  const isValid =
    areEarlier([start, through]) &&
    areEarlier(removes) &&
    Array.isArray(adds) &&
    adds.every((range) => areEarlier(range) && range.length === 2 && !range.includes(0));
  return isValid ? (marker as Marker) : undefined;
}

/** Throws a TypeError for anything that JSON would not give back. */
export function encodeItems(field: string, items: unknown): EncodedItem[] {
  if (!Array.isArray(items))
    throw new TypeError(`${field} is of type ${typeof items}: give an array of items`);
  return Array.from(items, (item: unknown, at) => {
    if (typeof item !== "object" || item === null || Array.isArray(item))
      throw new TypeError(
        `${field}[${at}] is not an item: give an object such as { role: "user", content: "Hi" }`,
      );
    const payload = JSON.stringify(item, function (this: Record<string, unknown>, name, value: unknown) {
      if (ArrayBuffer.isView(this[name]) || this[name] instanceof ArrayBuffer)
        throw new TypeError(`${field}[${at}] has bytes in the field ${name}: give base64 or a data URL`);
      return value;
    });
    const type = "type" in item && typeof item.type === "string" ? item.type : "message";
    return { key: itemKeyPrefix + encodeName(type).slice(0, typeLengthMax), payload };
  });
}
