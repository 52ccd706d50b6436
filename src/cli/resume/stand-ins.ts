/**
 * A stand-in takes the place of an erased line in a transcript that `resume` writes. It is not added to the context that it came from.
 *
 * @module
 */

import type { JsonObject } from "../../core/json-values.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { encodeUtf8 } from "../../core/utf8.ts";

const ending = ',"ledgerStandIn":true}';
const endingBytes = encodeUtf8(ending);

export function standIn(line: JsonObject & { readonly type: string }): string {
  return JSON.stringify(line).slice(0, -1) + ending;
}

export function isStandIn(payload: Uint8Array): boolean {
  return sameBytes(payload.subarray(-endingBytes.length), endingBytes);
}
