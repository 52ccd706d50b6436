/**
 * Rows of a log as they are, for those who look for damage: nothing is left out, and a page that cannot be read is
 * read row by row.
 *
 * @module
 */

import { isTombstone, tombstoneKey } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { pageBounds } from "./stored-rows.ts";
import { isWellFormed, judgeRows, noHash, type Verdict } from "./verification-rows.ts";
import { type MayReadTogether, readTogether } from "./read-together.ts";
import { oneEntry, type ReadRange, type Store, type StoredEntry, StoreError } from "../ledger/store-port.ts";

export interface RawPage {
  /** The last sequence it is about. */
  readonly through: number;
  readonly rows: readonly StoredEntry[];
  /** Why a sequence cannot be read. */
  readonly unreadable: ReadonlyMap<number, StoreError>;
}

type PageRange = Pick<ReadRange, "log" | "after" | "through" | "forErasure">;

/** Reads one page. Throws StoreError if it is not for damage that it cannot be read. */
export async function readRawPage(store: Pick<Store, "read">, range: PageRange): Promise<RawPage> {
  const { log, after, forErasure = false } = range;
  const through = Math.min(range.through, after + limits.readPageEntries);
  const page = { log, after, through, forErasure };
  const rows = await store.read({ ...page, ...pageBounds }).catch(unlessDamage);
  if (rows === undefined) return readRowByRow(store, page);
  // A page without rows is one whose rows are missing; a short one may have been cut at its size.
  return { through: rows.at(-1)?.sequence ?? through, rows, unreadable: new Map() };
}

/** Returns verdicts on all sequences of a page, in their order. */
export function judgePage(
  contextId: string,
  { rows, through, unreadable }: RawPage,
  after: number,
  hasher: Hasher,
): Verdict[] {
  const verdicts: Verdict[] = [];
  const judged = new Map(judgeRows(contextId, rows, hasher).map((verdict) => [verdict.sequence, verdict]));
  for (let sequence = after + 1; sequence <= through; sequence += 1) {
    const failure = unreadable.get(sequence);
    const problem = failure === undefined ? "it is missing" : `it cannot be read: ${failure.message}`;
    verdicts.push(
      judged.get(sequence) ?? { sequence, stored: noHash, actual: noHash, problem, content: undefined },
    );
  }
  return verdicts;
}

/** Returns whether an error of the store can be for damage of what is stored. */
export function isDamage(error: unknown): error is StoreError {
  return error instanceof StoreError && error.failure === "io";
}

/** For `catch` of a read: returns undefined if it has met damage, and throws other errors again. */
export function unlessDamage(error: unknown): undefined {
  if (!isDamage(error)) throw error;
  return undefined;
}

/** Like {@link isDamage}, for what became of such an error on its way out of the ledger. */
export function isFromDamage(error: unknown): boolean {
  return error instanceof LedgerError && isDamage(error.cause);
}

async function readRowByRow(store: Pick<Store, "read">, page: Required<PageRange>): Promise<RawPage> {
  const rows: StoredEntry[] = [];
  const unreadable = new Map<number, StoreError>();
  let bytes = 0;
  let sequence = page.after;
  while (sequence < page.through && bytes < limits.readPageBytes) {
    sequence += 1;
    try {
      const row = await store.read({ ...page, ...oneEntry(page.log, sequence) });
      bytes += row[0]?.wire.length ?? 0;
      rows.push(...row);
    } catch (error) {
      if (!isDamage(error)) throw error;
      unreadable.set(sequence, error);
    }
  }
  return { through: sequence, rows, unreadable };
}

/** What is wrong with finding entries by their key. */
export interface KeyFindings {
  /** By sequence. */
  readonly misplaced: ReadonlyMap<number, string>;
  /** Why it cannot be told of all of them. */
  readonly unreadable: string | undefined;
  /** Distinct keys, each of which takes a read. */
  readonly keys: number;
}

/** The work that a page has taken. */
export interface PageCost {
  readonly entries: number;
  readonly bytes: number;
  readonly keys: number;
}

export function pageCost({ rows, through }: RawPage, after: number, { keys }: KeyFindings): PageCost {
  return {
    entries: through - after,
    bytes: rows.reduce((sum, { wire }) => sum + (wire?.length ?? 0), 0),
    keys,
  };
}

/** Checks that entries that follow each other are found under their own key and no other of these. One read for each key. */
export async function checkKeys(
  store: Pick<Store, "read"> & MayReadTogether,
  log: number,
  verdicts: readonly Verdict[],
): Promise<KeyFindings> {
  const misplaced = new Map<number, string>();
  const first = verdicts[0]?.sequence ?? 1;
  const through = verdicts.at(-1)?.sequence ?? 0;
  const sequencesByKey = new Map<string, Set<number>>();
  for (const { content, sequence } of verdicts) {
    if (content !== undefined) sequencesByKey.getOrInsert(content.key, new Set()).add(sequence);
  }
  const keys = sequencesByKey.size;
  try {
    const read = (key: string, lengthsOnly: boolean): Promise<StoredEntry[]> =>
      store.read({
        log,
        after: first - 1,
        through,
        key,
        lengthsOnly,
        entriesMax: verdicts.length,
        bytesMax: Number.MAX_SAFE_INTEGER,
      });
    const pages = await readTogether(
      store,
      Array.from(sequencesByKey.keys(), (key) => () => read(key, true)),
    );
    for (const [index, expected] of [...sequencesByKey.values()].entries()) {
      const rows = pages[index] ?? [];
      if (rows.length === expected.size && rows.every(({ sequence }) => expected.has(sequence))) continue;
      const found = new Set(rows.map(({ sequence }) => sequence));
      for (const sequence of found.difference(expected))
        misplaced.set(sequence, "it is found under a key that is not its own");
      for (const sequence of expected.difference(found))
        misplaced.set(sequence, "it is not found under its key");
    }
    if (misplaced.size > 0) {
      // Entries that were erased since they were read have another key now.
      for (const row of await read(tombstoneKey, false))
        if (isWellFormed(row) && isTombstone(row)) misplaced.delete(row.sequence);
    }
  } catch (error) {
    if (!isDamage(error)) throw error;
    return { misplaced, keys, unreadable: `entries cannot be found by their key: ${error.message}` };
  }
  return { misplaced, keys, unreadable: undefined };
}
