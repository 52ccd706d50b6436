/**
 * The entries that count as versions of their keys, and the newest one of a key by the store's index of keys.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { decodeStored } from "../../record/ledger/data-loss.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import { fieldTest } from "../../indexes/search/documents/fields.ts";
import { isSearchable } from "../../indexes/search/documents/searchable.ts";
import { isPart } from "../../core/split-values.ts";
import {
  pageBytesMax,
  pageEntriesMax,
  type ScannedLedger,
  type SelectionReader,
} from "../scan/selection-reader.ts";
import type { FieldFilter } from "../../indexes/search/selection.ts";

/** The reads of one call, all through the caller's ledger. */
export interface VersionSource {
  readonly ledger: ScannedLedger;
  readonly reader: SelectionReader;
  readonly isVersion: (entry: Entry) => boolean;
  /** Those that the call filters by. */
  readonly fields: readonly string[];
}

export function versionTest(among: readonly FieldFilter[]): VersionSource["isVersion"] {
  const tests = among.map(fieldTest);
  return (entry) => isSearchable(entry) && !isPart(entry) && tests.every((test) => test(entry));
}

/** Returns the newest version of a key before a sequence. The first entry mostly is one, so pages begin small. */
export async function newestVersion(
  { ledger, reader, isVersion }: VersionSource,
  contextId: string,
  key: string,
  before: number,
): Promise<Entry | undefined> {
  const range = { ...getDefaults, contextId, key, newestFirst: true, maxBytes: pageBytesMax };
  for (let limit = 1; ; limit = Math.min(16 * limit, pageEntriesMax)) {
    await reader.slot.reading.pause();
    const { entries, more } = await ledger.get({ ...range, limit, beforeSequence: BigInt(before) });
    const version = entries.values().map(decodeStored).find(isVersion);
    if (version !== undefined || (entries.length < limit && !more)) return version;
    before = entries.at(-1)?.sequence ?? 1;
  }
}
