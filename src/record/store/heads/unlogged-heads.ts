/**
 * Finds the contexts that the log of logs lacks, in the order of their logs: by the flag `logged`, and in the tail.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { firstIndexWhere } from "../../../core/bisect.ts";
import { nodeLogId, type UnloggedContext } from "../../ledger/store-port.ts";
import { storedFrontier } from "../heap/log-merger.ts";
import { firstAfter } from "../heap/log-pointers.ts";
import type { Tail } from "../heap/tail.ts";
import { headColumns, toContext } from "./head-columns.ts";
import type { HeadReader } from "./head-reader.ts";

/** Methods throw what SQLite throws. */
export class UnloggedHeads {
  readonly #tail: Tail;
  readonly #heads: HeadReader;
  readonly #sql: Record<"flagged" | "row", Statement>;
  /** The logs of the tail at the first page, ascending. Later ones wait for the next first page. */
  #inTail: Float64Array | undefined;

  constructor(db: Database, tail: Tail, heads: HeadReader) {
    this.#tail = tail;
    this.#heads = heads;
    this.#sql = {
      flagged: db
        .prepare("SELECT log FROM head WHERE logged = 0 AND log > ? ORDER BY log LIMIT CAST(? AS INTEGER)")
        .safeIntegers(false),
      row: db
        .prepare(
          `SELECT id, ${headColumns}, merged, logged, frontier, (SELECT generation FROM signed WHERE context = id)
           FROM head WHERE log = ?`,
        )
        .safeIntegers(true),
    };
  }

  /** `afterLog` is undefined for the first page. */
  page(limit: number, afterLog: number | undefined): UnloggedContext[] {
    if (afterLog === undefined) this.#inTail = undefined;
    const inTail = (this.#inTail ??= this.#tail.grownLogs());
    const page: UnloggedContext[] = [];
    for (let after = afterLog ?? -1; page.length < limit;) {
      const start = firstIndexWhere(inTail.length, (index) => (inTail[index] as number) > after);
      const flagged = this.#sql.flagged.values(after, limit).flat() as number[];
      const logs = [...new Set([...flagged, ...inTail.subarray(start, start + limit)])].sort((a, b) => a - b);
      if (logs.length === 0) break;
      for (const log of logs.slice(0, limit - page.length)) {
        const context = this.#ifUnlogged(log);
        if (context !== undefined) page.push(context);
        after = log;
      }
    }
    return page;
  }

  #ifUnlogged(log: number): UnloggedContext | undefined {
    const tail = this.#tail;
    const [row] = this.#sql.row.values(log);
    if (row === undefined) return undefined;
    const { contextId, head: stored } = toContext(row);
    const merged = Number(row[7]);
    const head = this.#heads.withTail(stored, merged);
    const isLogged =
      (head === stored && Number(row[8]) === 1) || tail.markedSize(log, merged) === head.latest;
    if (isLogged || contextId === nodeLogId) return undefined;
    const generation = Number(row[10] ?? 0);
    const frontier = storedFrontier(log, stored.latest, row[9]);
    if (frontier === undefined) return { contextId, head, generation };
    const blocks = tail.blocksOf(log);
    const leaves = tail.hashesOf(blocks.slice(firstAfter(tail, blocks, merged)));
    return { contextId, head, generation, tree: { frontier, leaves } };
  }
}
