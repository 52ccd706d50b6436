/**
 * The manifest of the catalog. It is stored as JSON, and servers of other versions read it too.
 *
 * @module
 */

import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { isIntact, withChecksum, withoutChecksum } from "./checksum.ts";

/** Raise it when the reading of any conversation changes, or rows get a new field. Earlier rows answer until they are replaced. */
export const catalogRevision: number = 8;

/**
 * The rows, keys and columns of this revision and all later ones can be decoded. Set it to `catalogRevision` if a change of the
 * stored form ends that. An earlier catalog is emptied.
 */
export const oldestDecodableRevision: number = 5;

/** The `first` of the mark of an outdated row, which is older than any question or reading that is going on. */
export const firstOfOutdated: number = 1;

/** The replacement of the rows that earlier revisions have read. */
export interface UpgradeState {
  /** The conversations at its beginning, and those of them that are left. */
  readonly total: number;
  readonly left: number;
  readonly place:
    | { readonly walk: "rows"; readonly after?: { readonly id: string; readonly rank: string } }
    | { readonly walk: "contexts"; readonly after: string }
    | { readonly walk: "marks" };
}

export interface CatalogManifest {
  readonly revision: number;
  readonly generation: number;
  /** New for each build, each upgrade and each promotion of a database. */
  readonly seed: number;
  /** The seed of the keys, if the rows were built under an earlier `seed`. */
  readonly keySeed?: number;
  readonly upgrade?: UpgradeState | undefined;
  /** Each change up to this position of the feed is in a row, or has a mark. */
  readonly position: string;
  /** The version of the attribute names whose changes are marked, and that of the catalog which has got the last such marks. */
  readonly attributeNames?: { readonly version: number; readonly markedIn: number } | undefined;
  /** The keys of the contexts that were erased last, with the version of the catalog that has forgotten them. */
  readonly erased: readonly (readonly [key: number, version: number])[];
  /** `erased` has all erasures after this version. */
  readonly erasedAfter: number;
  /** See `stretches.ts`. */
  readonly stamps?: string | undefined;
}

const erasedMax = 64;

export function encodeManifest(manifest: CatalogManifest): Uint8Array {
  return withChecksum("", encodeUtf8(JSON.stringify(manifest)));
}

/** Returns undefined for an empty or damaged manifest. */
export function decodeManifest(bytes: Uint8Array): CatalogManifest | undefined {
  return isIntact("", bytes)
    ? (JSON.parse(decodeUtf8(withoutChecksum(bytes))) as CatalogManifest)
    : undefined;
}

export function withErasures(
  manifest: CatalogManifest,
  keys: readonly number[],
  version: number,
): CatalogManifest {
  const all = [...manifest.erased, ...keys.map((key) => [key, version] as const)];
  const erasedAfter = all.at(-erasedMax - 1)?.[1] ?? manifest.erasedAfter;
  return { ...manifest, erased: all.slice(-erasedMax), erasedAfter };
}

export function mayBeErasedSince(
  manifest: CatalogManifest,
  keys: readonly number[],
  version: number,
): boolean {
  return (
    version < manifest.erasedAfter || manifest.erased.some(([key, at]) => at > version && keys.includes(key))
  );
}
