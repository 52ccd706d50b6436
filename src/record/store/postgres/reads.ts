/**
 * The reads of the store in PostgreSQL; their SQL is in `migrations/0003-reads.sql`.
 *
 * @module
 */

import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type { Erased, SignedHead, Store, WholeStore } from "../../ledger/store-port.ts";
import { idsLookedAtMax, repeatedAmong } from "../facts.ts";
import { endOfPrefix } from "../end-of-prefix.ts";
import { headColumns, toContext, toHead } from "../heads/head-columns.ts";
import { toErased, toPending } from "../sqlite-reader.ts";
import { batched, batchedCalls, byNumber } from "./batched.ts";
import { array, type Query, records } from "./connection.ts";
import { type EntryRow, plain, postgresPages, toEntry } from "./pages.ts";
import { postgresValueFaults } from "./value-faults.ts";

export type PostgresReads = Omit<
  Store & WholeStore,
  | "newLog"
  | "commit"
  | "discard"
  | "nodeId"
  | "erase"
  | "wipe"
  | "compact"
  | "order"
  | "changes"
  | "lastChanged"
>;

type SignedRow = [generation: bigint, size: bigint, root: Buffer];

const questionsMax = 1000;
const runsMax = 64;

/** `erasures` returns a number that grows when rows are overwritten. */
export function postgresReads(query: Query, erasures: () => number): PostgresReads {
  const byContext = <Row extends unknown[]>(name: string) =>
    batched(questionsMax, async (ids: readonly string[]) =>
      byNumber<Row>(await query(`SELECT * FROM ledger.${name}($1)`, array(ids.map(encodeUtf8)))),
    );
  const head = byContext("heads");
  const signed = byContext<SignedRow>("signed_heads");
  const byId = batched(questionsMax, async (asked: readonly (readonly [log: number, id: string])[]) => {
    const columns = [array(asked.map(([log]) => log)), array(asked.map(([, id]) => encodeUtf8(id)))];
    return byNumber<EntryRow>(await query("SELECT * FROM ledger.by_ids_or_erased($1, $2)", ...columns));
  });
  const run = batched(runsMax, async (runs: readonly (readonly number[])[]) =>
    byNumber<[Buffer]>(
      await query(
        "SELECT * FROM ledger.hashes($1)",
        records(runs, (fields) => fields),
      ),
    ),
  );
  const erased = batched(runsMax, async (asked: readonly (readonly number[])[]) => {
    const all = toErased(await query(erasedSql, array([...new Set(asked.flat())])));
    return asked.map((logs) =>
      logs.flatMap((log) => (all.has(log) ? [[log, all.get(log)] as [number, Erased]] : [])),
    );
  });
  const pending = batchedCalls(query, pendingSql, toPending);
  const damaged = batchedCalls(query, damagedSql, ([log, sequence]) => ({
    log: Number(log),
    sequence: Number(sequence),
  }));
  const subtreeRoots: Store["subtreeRoots"] = async (...asked) =>
    new Uint8Array((await run(asked))?.[0] ?? []);
  const list: Store["list"] = async ({ prefix, startAfter, limit }) => {
    const [low, next] = [encodeUtf8(prefix), encodeUtf8(`${startAfter}\0`)];
    const range = [Buffer.compare(next, low) > 0 ? next : low, endOfPrefix(low), limit];
    return (await query(`SELECT id, ${headColumns} FROM ledger.contexts($1, $2, $3)`, ...range)).map(
      toContext,
    );
  };
  return {
    list,
    subtreeRoots,
    read: postgresPages(query, erasures),
    // One after the other: at once they would take the connections from the calls of clients.
    readTogether: (reads) => Array.fromAsync(reads, (read) => read()),
    contentHashes: (log, first, count) => subtreeRoots(log, 0, first, count),
    async head(contextId) {
      const row = await head(contextId);
      return row && toHead(row, 0);
    },
    async findByIds(log, ids) {
      const rows = await Promise.all(ids.map((id) => byId([log, id])));
      return new Map(rows.flatMap((row, i) => (row === undefined ? [] : [[ids[i] as string, toEntry(row)]])));
    },
    async signedHead(contextId) {
      const row = await signed(contextId);
      return row && toSigned(contextId, row);
    },
    async signedHeads(startAfter, limit) {
      const rows = await query<[Buffer, ...SignedRow]>(
        "SELECT context, generation, size, root FROM ledger.signed WHERE context >= $1 ORDER BY context LIMIT $2",
        encodeUtf8(startAfter === undefined ? "" : `${startAfter}\0`),
        limit,
      );
      return rows.map(([context, ...row]) => toSigned(decodeUtf8(context), row));
    },
    async totals() {
      const [row = []] = await query(
        "SELECT contexts, entries, greatest(0, t.bytes - s.bytes) FROM ledger.count_all() t, ledger.erasure_state s",
      );
      return { contexts: Number(row[0]), entries: Number(row[1]), bytes: Number(row[2]) };
    },
    async repeatedId(log, after) {
      const rows = await query<[Buffer]>(
        "SELECT ledger.ids($1, $2, $3)",
        log,
        encodeUtf8(after),
        idsLookedAtMax,
      );
      return repeatedAmong(rows.map(([id]) => id));
    },
    async unlogged(limit, after) {
      const rows = await query(unloggedSql, limit, encodeUtf8(after?.contextId ?? ""));
      return rows.map((row) => ({ ...toContext(row), generation: Number(row.at(-1)) }));
    },
    damaged: (limit) => damaged(limit),
    pendingErasures: ({ log, sequence }, limit) => pending(log, sequence, limit),
    async inheritedAccess() {
      return Number((await query("SELECT latest FROM ledger.inherited_access"))[0]?.[0] ?? 0);
    },
    erased: async (logs) => new Map(logs.length === 0 ? [] : await erased(logs)),
    faults: () => postgresValueFaults(query),
    async misplacedIds(log) {
      const found: number[] = [];
      for (let after = 0; found.length < misplacedMax; after += idsLookedAtMax) {
        const [row] = await query<[number, bigint[] | null]>(
          misplacedSql,
          log,
          after,
          after + idsLookedAtMax,
        );
        found.push(...(row?.[1] ?? []).map(Number));
        if (row?.[0] !== idsLookedAtMax) break;
      }
      return found.slice(0, misplacedMax);
    },
  };
}

const erasedSql = "SELECT log, bytes, hidden_at FROM ledger.erased_of($1)";
const pendingSql = `
  SELECT a.n::int, p.* FROM unnest($1::bigint[], $2::bigint[], $3::int[]) WITH ORDINALITY a (log, sequence, most, n),
    LATERAL ledger.pending_erasures(a.log, a.sequence, a.most) p`;
const damagedSql = `
  SELECT a.n::int, d.* FROM unnest($1::int[]) WITH ORDINALITY a (most, n),
    LATERAL (SELECT log, sequence FROM ledger.damaged ORDER BY 1, 2 LIMIT a.most) d`;

const unloggedSql = `
  SELECT id, ${headColumns}, coalesce((SELECT generation FROM ledger.signed WHERE context = c.id), 0)
  FROM ledger.context c WHERE NOT logged AND id > $2 ORDER BY id LIMIT $1`;

const misplacedMax = 100;
/** An encoded entry begins with its id: a tag, the length as one byte or two, the text. */
const misplacedSql = `
  SELECT count(*)::int, array_agg(sequence) FILTER (WHERE key <> '' AND substr(wire, 3 + length(id) / 128, length(id)) <> id)
  FROM ledger.entry WHERE log = $1 AND sequence > $2 AND sequence <= $3`;

function toSigned(contextId: string, [generation, size, root]: SignedRow): SignedHead {
  return { contextId, generation: Number(generation), size: Number(size), root: plain(root) };
}
