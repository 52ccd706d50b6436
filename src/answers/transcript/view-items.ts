/**
 * The items of the view that the console's page of a conversation shows, and their JSON. The page imports this file.
 *
 * @module
 */

import type { TranscriptMessage } from "../../client/conversations.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { Caveat } from "../../readers/caveat.ts";
import type { Member, PlacedMessage } from "../../readers/conversation.ts";

/** Raise it with any change that an open page of the last release would misread. */
export const viewVersion = 1;

/** The most `last_entries` of a request. */
export const lastEntriesMax = 100;

export interface ViewHead {
  /** Of the main context. */
  readonly id: string;
  /** True if the view has the messages of all members. Otherwise it has those of the page's own context. */
  readonly hasTraces: boolean;
  readonly users: readonly string[];
  readonly caveats: readonly Caveat[];
  readonly lacksBeginning: boolean;
  /** The number of erased entries in all members. */
  readonly erased: number;
  /** The number of entries that cannot be decoded. */
  readonly unreadable: number;
  readonly firstUnreadable: bigint | undefined;
  readonly damaged: readonly bigint[];
  /** The part of the page's own context that was read. */
  readonly after: bigint;
  readonly through: bigint;
}

export interface ViewMember extends Omit<Member, "sharedWith"> {
  /** True if it holds spans or log records. */
  readonly isTraced: boolean;
  /** The last sequence that was read; undefined if the member was not read. */
  readonly size: bigint | undefined;
}

/** Consecutive entries of the page's own context: erased ones, those that are no messages, or those with the key of the request. */
export interface ViewRange {
  readonly kind: "erased" | "foreign" | "keyed";
  readonly from: bigint;
  readonly to: bigint;
}

/** `contextId` is empty for a stored message of the page's own context. */
export interface ViewMessage extends PlacedMessage {
  readonly spend?: TranscriptMessage["spend"];
  /** Of a stored message that is traced too: its span. */
  readonly tracedAt?: Pick<PlacedMessage, "contextId" | "sequence">;
}

export interface ViewItem {
  readonly head?: ViewHead;
  readonly member?: ViewMember;
  readonly range?: ViewRange;
  readonly message?: ViewMessage;
}

/** Stored values stay text, so no name of a user's can pass for one of the two tags. */
export function encodeItem(item: ViewItem): string {
  return JSON.stringify(item, (_, value: unknown) => {
    // The parent converts its fields: the `toJSON` of a Buffer runs before a replacer, and makes a number of each byte.
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(tagged);
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, tagged(field)]));
  });
}

function tagged(value: unknown): unknown {
  if (value instanceof Uint8Array) return { $json: decodeUtf8(value) };
  return typeof value === "bigint" ? { $int: `${value}` } : value;
}

export function decodeItem(text: string): ViewItem {
  return JSON.parse(text, (_, value: { readonly $json?: string; readonly $int?: string } | null) => {
    if (value?.$json !== undefined) return encodeUtf8(value.$json);
    return value?.$int === undefined ? value : BigInt(value.$int);
  }) as ViewItem;
}
