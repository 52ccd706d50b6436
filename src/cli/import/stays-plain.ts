/**
 * Why an input with a shape of its own may stay plain records: the flags, or an earlier import.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { Fields } from "../../readers/formats/record-fields.ts";
import { isJsonText, utf8Of } from "../../core/readable-payload.ts";
import type { ImportOptions } from "./grammar.ts";
import { placeKey } from "./entry-maker.ts";
import type { InputRun } from "./import-source.ts";
import { hasEntries, isStored } from "./is-stored.ts";
import type { SourceRecord } from "./read/record.ts";
import type { Recognized } from "./shapes/recognize.ts";
import type { Source } from "./source.ts";
import { looseName } from "./tables/names.ts";
import { hasRecordFlags } from "./tables/recognize-table.ts";

/** Tells if an export of the same name, from any folder and with any beginning, is stored as plain records. An erased one may have been. */
export async function hasPlainExport(
  { session, options }: InputRun,
  { stem }: Source,
  isAlike: (json: string) => boolean,
  { countsErased = true }: { readonly countsErased?: boolean } = {},
): Promise<boolean> {
  if (stem === undefined || options.dryRun === true) return false;
  return await hasEntries(session, (options.prefix ?? "") + stem, ({ key, payload, erased }) => {
    const json = key === "record" ? (utf8Of(payload) ?? "") : "";
    return (erased !== undefined && countsErased) || (isJsonText(json) && isAlike(json));
  });
}

/** Throws an Error if an earlier version has taken the title of this table for its header. Its rows would be stored again. */
export async function checkEarlierTitle(
  { session, options }: InputRun,
  { stem }: Source,
  { titleCell }: SourceRecord,
): Promise<void> {
  const context = options.context ?? stem;
  if (titleCell === undefined || context === undefined || options.dryRun === true) return;
  const contextId = (options.prefix ?? "") + context;
  const hasTitle = await hasEntries(session, contextId, ({ payload }) => {
    const json = utf8Of(payload) ?? "";
    return (
      isJsonText(json) &&
      new Fields(json).members.keys().some((name) => looseName(name) === looseName(titleCell))
    );
  });
  if (hasTitle)
    throw new Error(
      `an earlier import took the title for the header, and stored the rows so in ${quote(contextId)}; erase that context, or give another --prefix`,
    );
}

export function hasPlainFlags(options: ImportOptions): boolean {
  return hasRecordFlags(options) || (options.idField ?? options.timeField) !== undefined;
}

/** Tells if the flags are for plain records, or an earlier import has stored the input as such. */
export async function staysPlain(
  { session, options }: InputRun,
  { stem }: Source,
  { sourceId }: Recognized,
): Promise<boolean> {
  const { prefix = "" } = options;
  if (hasPlainFlags(options)) return true;
  return (
    stem !== undefined &&
    options.dryRun !== true &&
    (await isStored(session, prefix + stem, placeKey(sourceId, 1)))
  );
}
