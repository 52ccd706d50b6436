/**
 * Tells which entries are inert: they cannot make their context a conversation, or a member of one. It mirrors `identify`, and errs
 * only towards "not inert".
 *
 * @module
 */

import { partListType, partsKeyPrefix } from "../client/split-value.ts";
import { erasesMetadataName } from "../core/erasure.ts";
import { typeName } from "../core/readable-payload.ts";
import type { Sample } from "./formats/format.ts";
import { frameworks } from "./formats/formats.ts";
import { messagesIn } from "./formats/plain/reader.ts";
import { frameworkOf } from "./formats/recognise.ts";

const telemetryKeys = new Set(["span", "log", "trace"]);
const layouts = Object.values(frameworks).flatMap(({ layout }) => layout ?? []);
/** White space, and the bytes of a byte order mark. */
const bytesBeforeJson = new Set([0x09, 0x0a, 0x0d, 0x20, 0xef, 0xbb, 0xbf]);
const openingBrackets = new Set([0x5b, 0x7b]);

/** Each inert entry takes one place in the sample of its context. */
export function isInert(contextId: string, entry: Sample): boolean {
  const { key, metadata, payload } = entry;
  return !(
    telemetryKeys.has(key) ||
    key.startsWith(partsKeyPrefix) ||
    metadata[typeName] === partListType ||
    erasesMetadataName in metadata ||
    frameworkOf(entry) !== undefined ||
    layouts.some((layout) => layout.ownerOf(contextId, entry) !== undefined) ||
    (mayBeJsonContainer(payload) && messagesIn(payload).length > 0)
  );
}

/** A parse that fails is slow. */
function mayBeJsonContainer(payload: Uint8Array): boolean {
  return openingBrackets.has(payload.find((byte) => !bytesBeforeJson.has(byte)) ?? 0);
}
