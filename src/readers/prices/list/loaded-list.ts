/**
 * A price list that the operator has loaded, in the form in which the ledger keeps it.
 *
 * @module
 */

import type { JsonObject } from "../../../core/json-values.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import { isDay } from "../own-price.ts";
import { builtInDate } from "./built-in-version.ts";
import { type ListedProvider, modelCountOf } from "./list-data.ts";

export interface LoadedList {
  /** The day of loading: the data file has no date. */
  readonly date: string;
  readonly models: number;
  /** The providers as JSON, compressed with Zstandard, in base64. Each server reads all lists that were ever loaded, and unpacks one. */
  readonly packed: string;
}

export function packedList(providers: readonly ListedProvider[], today: string): LoadedList {
  return {
    // A clock that is behind must not make the list an outdated one.
    date: today > builtInDate ? today : builtInDate,
    models: modelCountOf(providers),
    packed: Bun.zstdCompressSync(encodeUtf8(JSON.stringify(providers))).toBase64(),
  };
}

export function unpackedList({ packed }: LoadedList): ListedProvider[] {
  return JSON.parse(decodeUtf8(Bun.zstdDecompressSync(Uint8Array.fromBase64(packed)))) as ListedProvider[];
}

/** Returns undefined for any other record. */
export function loadedListIn({ date, models, packed }: JsonObject): LoadedList | undefined {
  const isList =
    typeof date === "string" && isDay(date) && typeof models === "number" && typeof packed === "string";
  return isList ? { date, models, packed } : undefined;
}

/** Tells if a later release has brought a newer list. */
export function isSuperseded({ date }: LoadedList): boolean {
  return date < builtInDate;
}
