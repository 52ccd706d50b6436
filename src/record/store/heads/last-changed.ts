/**
 * Lists contexts by the time of their newest entry: from the index `head_by_time`, and from the tail.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { compareRecent, positionOf } from "../../../core/recent-position.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { type LastChangedRange, nodeLogId, type StoredContext } from "../../ledger/store-port.ts";
import { endOfPrefix } from "../end-of-prefix.ts";
import type { Tail } from "../heap/tail.ts";
import type { HeadReader } from "./head-reader.ts";

/** A prefix with fewer contexts is listed and sorted, so that it does not pay for the contexts of others. */
const sortedContextsMax = 2048;
const timeMax = 2n ** 63n - 1n;

/** Methods throw what SQLite throws. */
export class LastChanged {
  readonly #tail: Tail | undefined;
  readonly #heads: HeadReader;
  readonly #count: Statement | undefined;
  readonly #stored: Statement;

  /** A file from before step 8 has neither a tail nor the index. */
  constructor(db: Database, tail: Tail | undefined, heads: HeadReader) {
    this.#tail = tail;
    this.#heads = heads;
    this.#count =
      tail &&
      db.prepare(
        "SELECT count(*) FROM (SELECT 1 FROM context WHERE id >= ? AND id < ? LIMIT CAST(? AS INTEGER))",
      );
    this.#stored = db
      .prepare(
        `SELECT log, appended_at_ns, id FROM ${tail === undefined ? "context" : "head INDEXED BY head_by_time"}
         WHERE latest > 0 AND appended_at_ns >> 36 <= ?1 >> 36 AND appended_at_ns >> 36 >= ?3 >> 36
           AND (appended_at_ns, id) < (?1, ?2) AND id >= ?4 AND id < ?5 AND id <> x''
         ORDER BY appended_at_ns >> 36 DESC, appended_at_ns DESC, id DESC LIMIT CAST(?6 AS INTEGER)`,
      )
      .safeIntegers(true);
  }

  page(range: LastChangedRange): StoredContext[] {
    const { prefix, limit } = range;
    const low = encodeUtf8(prefix);
    const counted = prefix === "" ? undefined : this.#count?.values(low, endOfPrefix(low), sortedContextsMax);
    const count = Number(counted?.[0]?.[0] ?? Infinity);
    if (count < sortedContextsMax)
      return newest(this.#heads.list({ prefix, startAfter: "", limit: count }), range);
    const recent = newest(this.#ofTail(range), range);
    return newest([...recent, ...this.#ofTable(range, recent[limit - 1])], range);
  }

  /** Returns the first `limit` contexts whose heads are in the tail, and those with the same time as the last. */
  #ofTail(range: LastChangedRange): StoredContext[] {
    const tail = this.#tail;
    if (tail === undefined) return [];
    const bound = range.before?.appendedAtNs ?? timeMax;
    const candidates = Array.from(tail.grownLogs(), (log) => ({
      log,
      time: tail.appendedAtNsOf(tail.blocksOf(log).at(-1) as number),
    })).filter(({ time }) => time <= bound);
    const found: StoredContext[] = [];
    for (const { log, time } of candidates.sort((a, b) => (a.time < b.time ? 1 : -1))) {
      if (found.length >= range.limit && time !== found.at(-1)?.head.appendedAtNs) break;
      const context = this.#heads.ofLog(log);
      if (context?.head.appendedAtNs === time && isInRange(context, range)) found.push(context);
    }
    return found;
  }

  /** Returns the first `limit` contexts whose rows have their heads, as far as they may come before `last`. */
  #ofTable({ prefix, before, limit }: LastChangedRange, last: StoredContext | undefined): StoredContext[] {
    const low = encodeUtf8(prefix);
    const found: StoredContext[] = [];
    let from =
      before === undefined
        ? [timeMax, Uint8Array.of(0xff)]
        : [before.appendedAtNs, encodeUtf8(before.contextId)];
    // Each round may sort a minute's rows, so the rounds grow.
    for (let size = 2 * limit; ; size *= 8) {
      const rows = this.#stored.values(
        ...from,
        last?.head.appendedAtNs ?? -timeMax,
        low,
        endOfPrefix(low),
        size,
      );
      for (const [log, time, id] of rows as [bigint, bigint, Uint8Array][]) {
        if (found.length === limit || (last !== undefined && time < last.head.appendedAtNs)) return found;
        const context = this.#heads.ofLog(Number(log));
        if (context?.head.appendedAtNs === time) found.push(context);
        from = [time, id];
      }
      if (rows.length < size) return found;
    }
  }
}

/** Returns the first contexts of a range, each once. */
function newest(contexts: readonly StoredContext[], range: LastChangedRange): StoredContext[] {
  const byId = new Map(contexts.map((context) => [context.contextId, context]));
  const inRange = [...byId.values()].filter((context) => isInRange(context, range));
  return inRange.sort((a, b) => compareRecent(positionOf(a), positionOf(b))).slice(0, range.limit);
}

function isInRange(context: StoredContext, { prefix, before }: LastChangedRange): boolean {
  const { contextId } = context;
  if (contextId === nodeLogId || !contextId.startsWith(prefix)) return false;
  return before === undefined || compareRecent(positionOf(context), before) > 0;
}
