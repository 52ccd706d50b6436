/**
 * Values that a client has split because of their size (`client/split-value.ts`), as one entry each.
 *
 * @module
 */

import { type Entry, sortMetadata } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { typeName, typeOf, utf8Of } from "../../core/readable-payload.ts";
import { isPart } from "../documents/split-values.ts";
import type { ScanSlot } from "./scan-pool.ts";
import type { SelectionReader, Unread } from "./selection-reader.ts";

const partListType = "application/vnd.converge-ledger.parts+json";
/** Every part but the last is a mebibyte, less the bytes of a cut character. */
const fullPartBytesMin = 1024 * 1024 - 3;
const partListBytesMax = 32 * 1024;

interface PartList {
  readonly bytes: number;
  readonly partsKey: string;
  readonly type: string | undefined;
}

export interface ValueParts {
  readonly reader: SelectionReader;
  readonly slot: ScanSlot;
}

/** True for an entry that `wholeValue` must see before it is matched. */
export function mayBeSplit(entry: Entry): boolean {
  return isPart(entry) || typeOf(entry.metadata) === partListType;
}

/**
 * Returns undefined for a part, and for a list of parts the entry with the whole value as its payload. The list stays as it is if
 * the value is over `scanValueBytesMax`, or a part has been erased.
 */
export async function wholeValue(
  { reader, slot }: ValueParts,
  contextId: string,
  entry: Entry,
): Promise<Entry | undefined> {
  const before: Unread = { contextId, after: 0, afterHash: undefined, through: entry.sequence };
  if (isPart(entry)) {
    // Other entries may have such a key and such metadata too.
    const first =
      entry.payload.length >= fullPartBytesMin
        ? entry
        : (await reader.read(before, entry.key, 1)).entries[0]?.entry;
    return (first?.payload.length ?? 0) >= fullPartBytesMin ? undefined : entry;
  }
  const list = partListOf(entry);
  if (list === undefined || list.bytes > limits.scanValueBytesMax) return entry;
  slot.hold("value", list.bytes);
  const payload = new Uint8Array(list.bytes);
  let [filled, parts] = [0, 0];
  for (let unread: Unread | undefined = before; unread !== undefined && filled < list.bytes; parts += 1) {
    await slot.pause();
    const { entries, rest } = await reader.page(unread, 1, list.partsKey);
    const part = entries[0]?.entry;
    const isNext =
      part?.metadata.some(([name, value]) => name === "part" && value === `${parts + 1}`) === true;
    if (!isNext || part.payload.length < Math.min(fullPartBytesMin, list.bytes - filled)) return entry;
    if (filled + part.payload.length > list.bytes) return entry;
    payload.set(part.payload, filled);
    filled += part.payload.length;
    unread = rest;
  }
  if (filled < list.bytes) return entry;
  const pairs = entry.metadata.filter(([name]) => name !== typeName);
  return {
    ...entry,
    payload,
    metadata: list.type === undefined ? pairs : sortMetadata([...pairs, [typeName, list.type]]),
  };
}

function partListOf({ payload }: Entry): PartList | undefined {
  if (payload.length > partListBytesMax) return undefined;
  try {
    const { bytes, partsKey, type } = JSON.parse(utf8Of(payload) ?? "") as Record<string, unknown>;
    if (typeof bytes !== "number" || !Number.isSafeInteger(bytes) || bytes < 1) return undefined;
    if (typeof partsKey !== "string" || !/^parts:[\x20-\x7e]{1,512}$/.test(partsKey)) return undefined;
    return { bytes, partsKey, type: typeof type === "string" && type.isWellFormed() ? type : undefined };
  } catch {
    return undefined;
  }
}
