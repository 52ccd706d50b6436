/**
 * The CatalogStore in PostgreSQL; its SQL is in `migrations/0011-catalog.sql`.
 *
 * @module
 */

import type { CatalogStore, CatalogWrite, RowPage, StaleMark, StoredRow } from "../catalog-store.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import {
  allIds,
  pageBytesMax,
  type PartQuery,
  rankColumns,
  rankMax,
  readPage,
  remainingRange,
} from "../catalog/row-pages.ts";
import { countEnding, rowsEnding } from "../catalog/row-endings.ts";
import { tallyRows } from "../catalog/row-tally.ts";
import type { Sql } from "../catalog/sql-text.ts";
import { batchedCalls } from "./batched.ts";
import { array, type Parameter, type Query, records } from "./connection.ts";
import { inheritanceColumns, inheritanceOf, type InheritanceRow } from "./inheritance.ts";
import { theRow } from "./presence.ts";

/** The most rows that one statement sorts, or walks through. Reads of entries share its connection. */
export interface StatementRows {
  readonly sorted: number;
  readonly walked: number;
}

const usualRows: StatementRows = { sorted: 1024, walked: 16_384 };
const listLengthMax = 256;

const tallyDialect = { table: "ledger.catalog_row", isConversation: "flags & 1 = 1" };
const stateSql = `SELECT version, manifest, ledger.catalog_is_usable(), ${inheritanceColumns} FROM ledger.catalog_state`;
const writeSql = "SELECT ledger.write_catalog($1, $2, $3, $4, $5, $6, $7, $8, $9)";
const rowsSql = `SELECT * FROM ledger.catalog_rows(
  ROW($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)::ledger.catalog_query, $13, $14, $15, $16)`;
const timedRowsSql = `SELECT r.id, r.rank, r.body, r.line, t.first_ms, t.last_ms FROM ledger.catalog_rows(
  ROW($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)::ledger.catalog_query, $13, $14, $15, $16) WITH ORDINALITY r
  LEFT JOIN LATERAL (SELECT first_ms, last_ms FROM ledger.catalog_row WHERE id = r.id OFFSET 0) t ON true ORDER BY r.ordinality`;
const countSql = `SELECT count(*) FROM unnest($1::bigint[]) k,
  LATERAL (SELECT FROM ledger.catalog_row WHERE keys && ARRAY[k] AND id >= $2 AND id < $3 OFFSET 0) r`;
const marksWithSql = `SELECT a.n::int, m.id, m.first, m.last
  FROM unnest($1::bigint[], $2::int[]) WITH ORDINALITY a (key, most, n), LATERAL ledger.catalog_marks_with(a.key, a.most) m`;

/** Its statements wait for no standby. */
export function postgresCatalog(query: Query, statementRows: StatementRows = usualRows): CatalogStore {
  const ask = async (sql: string, ...values: Parameter[]): Promise<boolean> =>
    theRow(await query<[boolean]>(sql, ...values))[0];
  const marksFrom = async (call: string, ...values: Parameter[]): Promise<StaleMark[]> => {
    const rows = await query(`SELECT id, first, last FROM ${call}`, ...values);
    return rows.map(toMark);
  };
  const marksWith = batchedCalls(query, marksWithSql, toMark);
  return {
    async state() {
      const [version, manifest, isUsable, ...orders] = theRow(
        await query<[bigint, Buffer, boolean, ...InheritanceRow]>(stateSql),
      );
      return {
        version: Number(version),
        manifest: new Uint8Array(manifest),
        isUsable,
        ...inheritanceOf(orders),
      };
    },
    write: (write) => ask(writeSql, ...writeArguments(write)),
    clear: (version) => ask("SELECT ledger.clear_catalog($1)", BigInt(version)),
    rows: (asked) => readPage(asked, { listLengthMax, read: (part) => readPart(query, part, statementRows) }),
    tally: (asked) => tallyRows((statement) => runWithIntegers(query, statement), asked, tallyDialect),
    countEnding: (ranges) =>
      countEnding((statement) => runWithIntegers(query, statement), ranges, tallyDialect),
    rowsEnding: (asked) => rowsEnding((statement) => runWithIntegers(query, statement), asked, tallyDialect),
    async usedKeys(keys) {
      const rows = await query<[bigint]>("SELECT ledger.used_catalog_keys($1)", array(keys));
      return rows.map(([key]) => Number(key));
    },
    countRows: async (keys, { from, to }) =>
      Number(theRow(await query<[bigint]>(countSql, array(keys), from, to))[0]),
    marks: ({ from, to }, limit) => marksFrom("ledger.catalog_marks($1, $2, $3)", from, to, limit),
    marksOf: (ids) => marksFrom("ledger.catalog_marks_of($1)", idArray(ids)),
    marksWith: (key, limit) => marksWith(key, limit),
    countMarks: async () =>
      Number(theRow(await query<[bigint]>("SELECT count(*) FROM ledger.catalog_mark"))[0]),
  };
}

function toMark([id, first, last]: readonly unknown[]): StaleMark {
  return { id: (id as Buffer).toString(), first: Number(first), last: Number(last) };
}

async function runWithIntegers(query: Query, { text, values }: Sql): Promise<unknown[][]> {
  let parameters = 0;
  const numbered = text.replaceAll("?", () => `$${++parameters}::bigint`);
  return [...(await query<unknown[]>(numbered, ...values.map((value) => BigInt(value as number))))];
}

function writeArguments(write: CatalogWrite): Parameter[] {
  const { deleted = [], rows = [], unmarked = [], marks = [], staleKeys = [] } = write;
  let keysStart = 0;
  let bytesStart = 0;
  const writtenRows = records(rows, (row) => {
    const columns = [row.flags, row.updatedAtNs, row.firstMs, row.lastMs, row.durationMs, row.tokens];
    const places = [keysStart, row.keys.length, bytesStart, row.body.length, row.line.length];
    keysStart += row.keys.length;
    bytesStart += row.body.length + row.line.length;
    return [encodeUtf8(row.id), ...columns, ...places];
  });
  return [
    BigInt(write.version),
    write.manifest,
    idArray(deleted),
    writtenRows,
    array(rows.flatMap(({ keys }) => keys)),
    Buffer.concat(rows.flatMap(({ body, line }) => [body, line])),
    idArray(unmarked),
    records(marks, ({ id, first, last, key }) => [first, last, key, encodeUtf8(id)]),
    array(staleKeys),
  ];
}

async function readPart(query: Query, part: PartQuery, { sorted, walked }: StatementRows): Promise<RowPage> {
  const values = [...queryFields(part), part.limit, pageBytesMax, sorted, walked];
  const found = await query<[Buffer, bigint, Buffer | null, Buffer | null, bigint?, bigint?]>(
    part.withTimes === true ? timedRowsSql : rowsSql,
    ...values,
  );
  const rows: StoredRow[] = [];
  for (const [idBytes, rank, body, line, firstMs, lastMs] of found) {
    const id = idBytes.toString();
    if (body === null) return { rows, next: { id, rank } };
    const times = lastMs === undefined ? undefined : { firstMs: Number(firstMs), lastMs: Number(lastMs) };
    rows.push({ id, body, line: line ?? undefined, rank, times });
  }
  return { rows, next: undefined };
}

/** Returns the fields of a `ledger.catalog_query`. */
function queryFields(part: PartQuery): Parameter[] {
  const { ids, keys, order, after, during } = part;
  const { from, to } = order === "id" ? remainingRange(part) : part.range;
  return [
    ids === undefined ? null : idArray(ids),
    keys === undefined ? null : array(keys),
    from,
    to,
    part.flags,
    part.updatedSinceNs,
    BigInt(during.firstMs),
    BigInt(during.lastMs),
    order === "id" ? null : rankColumns[order],
    after?.rank ?? rankMax,
    after === undefined ? allIds.to : encodeUtf8(after.id),
    part.withLines,
  ];
}

function idArray(ids: readonly string[]): string {
  return array(ids.map((id) => encodeUtf8(id)));
}
