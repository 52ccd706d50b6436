/**
 * Finds the messages of a shared value, whose lists begin with pieces of the thread. No piece is decoded again.
 *
 * @module
 */

import {
  parseSharedValue,
  type SharedList,
  type SharedValue,
} from "../../../adapters/langgraph/shared-value.ts";
import { documentLimits } from "../../../core/document-limits.ts";
import { membersOf } from "../../../core/json-scan.ts";
import { asObject } from "../../../core/json-values.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import { itemOf } from "./items.ts";
import { elementsOf } from "./values.ts";

/** Stands for the first items of a list. */
export class Beginning {
  /** With this member, `elementsOf` takes it for a message. */
  readonly lc = 1;
  readonly keys: readonly string[];

  constructor(keys: readonly string[]) {
    this.keys = keys;
  }
}

/** The pieces that a list begins with, or consecutive elements of the entry itself. */
export type Segment = Beginning | unknown[];

/** Returns undefined if the payload is malformed. */
export function sharedValueOf(json: unknown): SharedValue | undefined {
  return unlessThrown(() => parseSharedValue(json));
}

/** Returns the member `value` as it is stored. Equal messages are recognised by equal JSON. */
export function storedRestOf(payload: Uint8Array): Uint8Array | undefined {
  const members = unlessThrown(() => new Map(membersOf(decodeUtf8(payload), documentLimits.parsedDepthMax)));
  const rest = members?.get("value");
  return rest === undefined ? undefined : encodeUtf8(rest);
}

/** Like `elementsOf`. Returns undefined if a list within a message is shared, which no saver does: no entry would have its text. */
export function segmentsOf(channel: string, { lists, value }: SharedValue): Segment[] | undefined {
  const holders = new Set(lists.flatMap((list) => holdersOf(list, value)));
  for (const { keys, rest } of lists) rest.unshift(new Beginning(keys));
  const elements = [...elementsOf(channel, value)];
  const isCut = (element: unknown): boolean =>
    (holders.has(element) || holders.has(asObject(element)["content"])) && itemOf(element) !== undefined;
  const hasCutMessage = elements.some(isCut);
  for (const { rest } of lists) rest.shift();
  if (hasCutMessage) return undefined;

  const segments: Segment[] = [];
  for (const element of elements) {
    const last = segments.at(-1);
    if (element instanceof Beginning) segments.push(element);
    else if (Array.isArray(last)) last.push(element);
    else segments.push([element]);
  }
  return segments;
}

/** Returns the list, and the objects and lists around it. */
function holdersOf({ path }: SharedList, value: unknown): unknown[] {
  const holders = [value];
  for (const step of path) holders.push((holders.at(-1) as Record<string | number, unknown>)[step]);
  return holders;
}
