/**
 * The entries of LangGraph's store: an item, and before it copies of its indexed texts. The store answers its queries with
 * searches, so a value keeps all its words, and only entries of one version fold.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { percentDecoded } from "../values.ts";
import { type FrameworkEntry, metadataValue } from "../words.ts";

export const versionKinds: ReadonlySet<string> = new Set(["indexeditem", "plainitem", "indexedtext"]);

export function langGraphStoreEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const [kind = "", version] = [metadataValue(entry, "kind"), metadataValue(entry, "version")];
  if (kind === "deleteditem" && entry.payload.length === "{}".length) return { contents: [], header: [] };
  if (!versionKinds.has(kind) || version === undefined) return undefined;
  // A long key may be cut inside an escape.
  const header = [percentDecoded(metadataValue(entry, "key") ?? entry.key)];
  const content = { value: json, messageId: version, isUnique: kind === "indexeditem" };
  return { contents: [content], header, isVerbatim: true };
}
