/**
 * The origin of a list's rows: the catalog or the entries.
 *
 * @module
 */

import type { CallerCatalog } from "../../indexes/catalog/catalog-port.ts";
import type { RowPosition } from "../../record/store/catalog-store.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { CallerIndex } from "../../indexes/search/index-port.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import type { ConversationCall } from "../conversation-call.ts";
import type { ScanReader } from "../scan-reader.ts";
import { halvesOf } from "../../readers/rows/chat-pairing.ts";
import { orderedHalves } from "../../readers/twins/step-pairs.ts";
import type { Forks } from "./forks.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./chat.ts";

export interface ListCall extends ReadingCall {
  readonly ledger: LedgerApi;
  readonly catalog: CallerCatalog | undefined;
  readonly index: CallerIndex | undefined;
  readonly pricer: Pricer;
  readonly signal: AbortSignal;
  readonly slot: ScanSlot;
  /** Of the page. */
  readonly gaps: Set<string>;
}

export function listCallOf(
  { ledger, catalog, index, signal }: ConversationCall,
  { reading, slot }: ScanReader,
  pricer: Pricer,
): ListCall {
  return {
    ...reading,
    ledger,
    catalog,
    index,
    pricer,
    signal: reading.signal ?? signal,
    slot,
    gaps: new Set(),
  };
}

export interface Batch {
  /** In any order. */
  readonly chats: readonly Chat[];
  /** The places of further chats, which are read and tested only at their turn. A chat may then have a later place. */
  readonly unchecked?: readonly RowPosition[];
  readonly examined: number;
  /** The place after the batch; undefined for the last one. */
  readonly cursor: RowPosition | undefined;
}

export interface ChatSource {
  /**
   * The meaning of its cursors.
   *
   * - `exact`: positions in the list. No chat of a later batch comes before one, and it can begin at any.
   * - `upper-bound`: likewise, but a chat may come before its turn, so it can begin only at the top. They are not for the caller's eyes.
   * - `unordered`: they say nothing about the list.
   */
  readonly cursors: "exact" | "upper-bound" | "unordered";
  /** The contexts or rows after which a page ends. */
  readonly examinedMax: number;
  readonly forks: Forks;
  /** Takes the cursor of the batch before. `wanted` guides the size. */
  read(cursor: RowPosition | undefined, wanted: number): Promise<Batch>;
  /** Takes listed ids. */
  chatsOf(ids: readonly string[]): Promise<Chat[]>;
  /** Takes any members. It is called in the place of `read`. */
  chatsAround(contextIds: readonly string[]): Promise<Chat[]>;
}

/** Returns the chat of each row, once, unless no half has the prefix. `rowsOf` reads the relatives. */
export async function chatsOfRows<Half extends Row>(
  rows: readonly Half[],
  { prefix, joinTwins }: Question,
  rowsOf: (ids: readonly string[]) => Promise<readonly Half[]>,
): Promise<Chat<Half>[]> {
  const known = new Map(rows.map((row) => [row.id, row]));
  const twinsOf = (row: Half): readonly string[] => (joinTwins ? row.twins : []);
  const doubtfulOf = ({ source, doubtful }: Half): string[] =>
    joinTwins && source !== "otel" ? doubtful.filter((id) => id.startsWith(prefix)) : [];
  for (let added = rows; added.length > 0;) {
    const lacking = new Set(
      added.flatMap((row) => [...twinsOf(row), ...doubtfulOf(row)]).filter((id) => !known.has(id)),
    );
    added = lacking.size === 0 ? [] : (await rowsOf([...lacking])).filter(({ id }) => lacking.has(id));
    for (const row of added) known.set(row.id, row);
  }
  const chats = new Map<string, Chat<Half>>();
  for (const row of rows) {
    const reached = new Set([row]);
    for (const half of reached) for (const id of twinsOf(half)) reached.add(known.get(id) ?? row);
    const halves = orderedHalves([...reached]);
    const listed = halves.find(({ id }) => id.startsWith(prefix));
    const doubtful = halvesOf(halves.flatMap(doubtfulOf), known);
    if (listed !== undefined) chats.set(listed.id, { listed, halves, doubtful });
  }
  return [...chats.values()];
}

/** Leaves out the chats that are listed under the id of another half, where they come again. */
export function listedUnder<Half extends Row>(
  ids: readonly string[],
  chats: readonly Chat<Half>[],
): Chat<Half>[] {
  const own = new Set(ids);
  return chats.filter(({ listed }) => own.has(listed.id));
}
