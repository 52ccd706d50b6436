/**
 * Appends the pointers that an interrupted export has left out. A stored record names its service and its conversation, so they follow
 * from the trace.
 *
 * @module
 */

import { authorMetadataName } from "../../core/entry.ts";
import { entryOf, erasureIn, erasureKey } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { pointerInputOf } from "../../readers/formats/otel/pointers.ts";
import { conversationIdOf } from "../../readers/members.ts";
import { runTask } from "../../readers/threads/reading-task.ts";
import type { ReadingThreads } from "../../readers/threads/reading-threads.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import type { StoredKeys } from "../../record/ledger/ledger-api.ts";
import { inAllServices } from "../erasure/late/erasure-records.ts";
import { LateEraser } from "../erasure/late/late-eraser.ts";
import { MarkerFollower } from "../erasure/late/marker-follower.ts";
import { entriesOf, pagesOf } from "../erasure/late/pages.ts";
import { readStored, storedPort, type TraceRecord } from "../erasure/late/trace-records.ts";
import { recordsByList, traceListsTask } from "./trace-lists.ts";

export interface RepairParts extends LateRecordParts {
  readonly ledger: LateRecordParts["ledger"] & StoredKeys;
  readonly threads?: ReadingThreads | undefined;
  /** Tells if the token that an author stands for has the scope to append to a context; undefined if it is no token of the ledger. */
  readonly mayAppend: (author: string, contextId: string) => Promise<boolean | undefined>;
}

/** A trace that has been a conversation of its own for so long stays one: earlier releases grouped by fewer attributes. */
const settledMs = 86_400_000;
const searchedPointers = 1000;

/** Returns the number of new pointers. Rejects with LedgerError. */
export async function repairPointers(
  parts: RepairParts,
  traceId: string,
  signal: AbortSignal,
): Promise<number> {
  const { ledger, attributeNames, threads } = parts;
  const call = {
    ledger,
    attributeNames,
    threads,
    isBackground: true,
    signal,
    pause: () => undefined,
    hold() {},
  };
  const lists = await runTask(traceListsTask, call, traceId, traceId);
  if ((await withoutPointer(parts, traceId, lists)).length === 0) return 0;
  // The interrupted request has not looked for erasures that overtook it.
  const settle = async (newLists: readonly string[]): Promise<void> => {
    await MarkerFollower.of(parts).refresh();
    await new LateEraser(parts, signal).settle(traceId, { lists: newLists });
  };
  await settle([]);
  const missing = await missingLists(parts, traceId);
  const listed: string[] = [];
  for (const [list, records] of missing) {
    const [first] = records;
    if (first === undefined) continue;
    const isChat = list !== first.links.service;
    const { value: entry } = await entriesOf(parts.ledger, traceId, (first.sequences[0] ?? 1n) - 1n).next();
    const storedNs = entry?.appendedAtNs ?? 0n;
    if (isChat && (await wasErasedAfter(parts, tracePrefixOf(traceId) ?? "", list, storedNs))) continue;
    if (isChat && !missing.has(first.links.service ?? "") && (await staysAlone(parts, traceId, storedNs)))
      continue;
    const author = await entitledAuthor(parts, traceId, list, records);
    if (author !== undefined && (await append(parts, list, traceId, author))) listed.push(list);
  }
  await settle(listed);
  return listed.length;
}

/** Returns the records by the lists that never had a pointer to their trace. */
async function missingLists(parts: RepairParts, traceId: string): Promise<Map<string, TraceRecord[]>> {
  const byList = recordsByList((await readStored(parts, traceId)).records);
  const missing = await withoutPointer(parts, traceId, [...byList.keys()]);
  return new Map(byList.entries().filter(([list]) => missing.includes(list)));
}

/** An erased pointer keeps its key, and stays away. */
async function withoutPointer(
  { ledger }: RepairParts,
  traceId: string,
  lists: readonly string[],
): Promise<string[]> {
  const { idempotencyKey } = pointerInputOf(traceId);
  const stored = await Array.fromAsync(lists, (list) => ledger.storedKeys(list, [idempotencyKey]));
  return lists.filter((_, at) => stored[at]?.length === 0);
}

/** An erasure or retention that did not find the trace has ended its conversation, which must not return in any service. */
async function wasErasedAfter(
  { ledger }: RepairParts,
  prefix: string,
  list: string,
  storedNs: bigint,
): Promise<boolean> {
  for await (const contextId of inAllServices(ledger, prefix, [list]))
    for await (const { entries } of pagesOf(ledger, { contextId, key: erasureKey, isCheck: true }))
      for (const erasure of entries.flatMap((row) => erasureIn(row) ?? []))
        if (erasure.isWhole && erasure.erasedAtNs >= storedNs) return true;
  return false;
}

async function staysAlone(parts: RepairParts, traceId: string, storedNs: bigint): Promise<boolean> {
  return (
    Date.now() - Number(storedNs / 1_000_000n) > settledMs &&
    (await conversationIdOf(storedPort(parts), traceId)) === traceId
  );
}

/**
 * Returns an author of the records who could have written the pointer. Whoever may only append to traces must not get into another's
 * conversation this way. Scopes of other callers than tokens are not stored, so their earlier pointers speak for them.
 */
async function entitledAuthor(
  { ledger, mayAppend }: RepairParts,
  traceId: string,
  list: string,
  records: readonly TraceRecord[],
): Promise<string | undefined> {
  const sequences = new Set(records.flatMap((record) => record.sequences));
  const authors = new Set<string>();
  for await (const { sequence, metadata } of entriesOf(ledger, traceId))
    if (sequences.has(sequence)) authors.add(metadata[authorMetadataName] ?? "");
  for (const author of authors) {
    const verdict = author === "" || (await mayAppend(author, list));
    if (verdict ?? (await hasListed(ledger, author, records[0]?.links.service ?? list))) return author;
  }
  return undefined;
}

async function hasListed(ledger: RepairParts["ledger"], author: string, service: string): Promise<boolean> {
  const range = {
    contextId: service,
    key: "trace",
    newestFirst: true,
    limit: searchedPointers,
    isCheck: true,
  };
  const { value: page } = await pagesOf(ledger, range).next();
  const isAuthors = ([name, value]: readonly [string, string]): boolean =>
    name === authorMetadataName && value === author;
  return page?.entries.some((row) => entryOf(row)?.metadata.some(isAuthors)) === true;
}

/** Returns false if another writer of the list has taken the key meanwhile. */
async function append(
  { ledger }: RepairParts,
  list: string,
  traceId: string,
  author: string,
): Promise<boolean> {
  try {
    const terms = { minCopies: 0, salt: true, ...(author === "" ? {} : { author }) };
    return !(await ledger.append(list, pointerInputOf(traceId), terms)).duplicate;
  } catch (error) {
    if (error instanceof LedgerError && error.facts.reason === "IDEMPOTENCY_KEY_REUSED") return false;
    throw error;
  }
}
