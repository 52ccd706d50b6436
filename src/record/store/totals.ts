/**
 * The table `totals`. While commits append to one context only, its row is not written, which saves each of them a page: the row
 * names that *busy* log, and a reader adds what its head has gained.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import type { Head, Removal } from "../ledger/store-port.ts";
import type { HeadReader } from "./heads/head-reader.ts";
import type { PackedHeadChange } from "./packed-commit.ts";
import { queryOnce, unlessDamaged } from "./sqlite-failure.ts";

/** Returns the entries and bytes that the row lacks; none if the head of the busy log cannot be read. Throws what SQLite throws. */
export function uncounted(
  [log, latest, bytes]: readonly unknown[],
  heads: Pick<HeadReader, "ofLog">,
): { readonly entries: number; readonly bytes: number } {
  const head =
    log === null || log === undefined ? undefined : unlessDamaged(() => heads.ofLog(Number(log)))?.head;
  if (head === undefined) return { entries: 0, bytes: 0 };
  return { entries: head.latest - Number(latest), bytes: head.bytes - Number(bytes) };
}

/** The columns that {@link uncounted} takes, from step 7 on. */
export const busyColumns = "busy_log, busy_latest, busy_bytes";

/** What the stored row says, and the entries and bytes that it lacks. */
export interface Counted {
  readonly busyLog: number | undefined;
  readonly nextLog: number;
  readonly entries: number;
  readonly bytes: number;
}

type HeadSums = Pick<Head, "latest" | "bytes">;

/** Throws what SQLite throws. */
export class TotalsWriter {
  readonly #add: Statement;
  #counted: Counted;

  constructor(db: Database, heads: Pick<HeadReader, "ofLog">) {
    const { entries, bytes } = uncounted(queryOnce(db, `SELECT ${busyColumns} FROM totals`)[0] ?? [], heads);
    this.#counted = { busyLog: undefined, nextLog: 0, entries, bytes };
    this.#add = db.prepare(
      `UPDATE totals SET contexts = contexts + ?, entries = entries + ?, bytes = bytes + ?, next_log = ?,
         busy_log = ?, busy_latest = ?, busy_bytes = ?`,
    );
  }

  /** Counts a commit within its transaction. Pass the result to `apply` once that is on disk. */
  count(heads: readonly PackedHeadChange[], removals: readonly Removal[], nextLog: number): Counted {
    let { entries, bytes } = this.#counted;
    let contexts = 0;
    const count = (from: HeadSums | undefined, to: HeadSums | undefined): void => {
      contexts += (to === undefined ? 0 : 1) - (from === undefined ? 0 : 1);
      entries += (to?.latest ?? 0) - (from?.latest ?? 0);
      bytes += (to?.bytes ?? 0) - (from?.bytes ?? 0);
    };
    for (const { from, to } of removals) count(from, to);
    // The log of logs has the empty id.
    for (const { id, from, to } of heads) if (id.length > 0) count(from, to);
    const only = heads.length === 1 && removals.length === 0 ? heads[0] : undefined;
    const busy =
      only !== undefined && only.id.length > 0 && only.from?.log === only.to.log ? only.to : undefined;
    const busyLog = busy?.log;
    if (busyLog !== undefined && busyLog === this.#counted.busyLog && nextLog === this.#counted.nextLog)
      return { busyLog, nextLog, entries, bytes };
    this.#add.run(
      contexts,
      entries,
      bytes,
      nextLog,
      busyLog ?? null,
      busy?.latest ?? null,
      busy?.bytes ?? null,
    );
    return { busyLog, nextLog, entries: 0, bytes: 0 };
  }

  apply(counted: Counted): void {
    this.#counted = counted;
  }
}
