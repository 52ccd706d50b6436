/**
 * Values that a client has split because of their size (`client/split-value.ts`), as one entry each.
 *
 * @module
 */

import { type Entry, sortMetadata } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { typeName, typeOf, utf8Of } from "../../core/readable-payload.ts";
import { jsonIfValid } from "../../core/unless-thrown.ts";
import { Matcher } from "../../indexes/search/documents/matcher.ts";
import { isPart, partListType } from "../../core/split-values.ts";
import type { SelectionReader, Unread } from "./selection-reader.ts";

/** Every part but the last is a mebibyte, less the bytes of a cut character. */
const fullPartBytesMin = 1024 * 1024 - 3;
const partListBytesMax = 32 * 1024;

interface PartList {
  readonly bytes: number;
  readonly partsKey: string;
  readonly type: string | undefined;
}

interface Joined {
  readonly payload: Uint8Array;
  /** True if one of the parts has the words of the selection. */
  readonly hasText: boolean;
}

/** True for an entry that `ValueJoiner` matches. */
export function mayBeSplit(entry: Entry): boolean {
  return isPart(entry) || typeOf(entry.metadata) === partListType;
}

/** Filters see a value whole. Its words are also looked for part by part, because only the beginning of a long entry has words. */
export class ValueJoiner {
  /** Of all parts that were read for lists. */
  readBytes = 0;
  readonly #reader: SelectionReader;
  readonly #filters: Matcher;
  readonly #text: Matcher;

  constructor(reader: SelectionReader) {
    this.#reader = reader;
    const { selection } = reader;
    this.#filters = new Matcher({ ...selection, text: "" });
    this.#text = new Matcher({ ...selection, filters: [], sinceNs: undefined, untilNs: undefined });
  }

  /**
   * Returns undefined for a part, and for an entry that does not match. A list of parts comes with the whole value as its payload,
   * unless the value is over `scanValueBytesMax`, or a part has been erased.
   */
  async matching(contextId: string, entry: Entry): Promise<Entry | undefined> {
    const before: Unread = { contextId, after: 0, through: entry.sequence };
    if (isPart(entry))
      return (await this.#isOfValue(before, entry)) ? undefined : await this.#ifMatches(entry, false);
    const list = partListOf(entry);
    const joined = list && (await this.#join(before, list));
    if (list === undefined || joined === undefined) return await this.#ifMatches(entry, false);
    const pairs = entry.metadata.filter(([name]) => name !== typeName);
    const metadata = list.type === undefined ? pairs : sortMetadata([...pairs, [typeName, list.type]]);
    return await this.#ifMatches({ ...entry, payload: joined.payload, metadata }, joined.hasText);
  }

  async #ifMatches(entry: Entry, hasText: boolean): Promise<Entry | undefined> {
    if (!this.#filters.matches(entry)) return undefined;
    return hasText || (await this.#reader.matches(entry, this.#text)) ? entry : undefined;
  }

  /** Other entries may have the key and the metadata of a part too. */
  async #isOfValue(before: Unread, part: Entry): Promise<boolean> {
    if (part.payload.length >= fullPartBytesMin) return true;
    const [first] = (await this.#reader.read(before, part.key, 1)).entries;
    return (first?.entry.payload.length ?? 0) >= fullPartBytesMin;
  }

  async #join(before: Unread, list: PartList): Promise<Joined | undefined> {
    if (list.bytes > limits.scanValueBytesMax) return undefined;
    this.#reader.slot.hold("value", list.bytes);
    const payload = new Uint8Array(list.bytes);
    let [filled, parts, hasText] = [0, 0, false];
    for (let unread: Unread | undefined = before; unread !== undefined && filled < list.bytes; parts += 1) {
      await this.#reader.slot.pause();
      const { entries, rest } = await this.#reader.page(unread, 1, list.partsKey);
      const part = entries[0]?.entry;
      this.readBytes += part?.payload.length ?? 0;
      const isNext =
        part?.metadata.some(([name, value]) => name === "part" && value === `${parts + 1}`) === true;
      if (!isNext || part.payload.length < Math.min(fullPartBytesMin, list.bytes - filled)) return undefined;
      if (filled + part.payload.length > list.bytes) return undefined;
      payload.set(part.payload, filled);
      filled += part.payload.length;
      hasText ||= await this.#reader.matches(part, this.#text);
      unread = rest;
    }
    return filled < list.bytes ? undefined : { payload, hasText };
  }
}

function partListOf({ payload }: Entry): PartList | undefined {
  if (payload.length > partListBytesMax) return undefined;
  const { bytes, partsKey, type } = (jsonIfValid(utf8Of(payload) ?? "") ?? {}) as Record<string, unknown>;
  if (typeof bytes !== "number" || !Number.isSafeInteger(bytes) || bytes < 1) return undefined;
  if (typeof partsKey !== "string" || !/^parts:[\x20-\x7e]{1,512}$/.test(partsKey)) return undefined;
  return { bytes, partsKey, type: typeof type === "string" && type.isWellFormed() ? type : undefined };
}
