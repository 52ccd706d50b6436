/**
 * A commit as the arguments of `ledger.commit` in `migrations/0002-writes.sql`.
 *
 * @module
 */

import { assert } from "../../../core/assert.ts";
import { encodeUtf8, utf8Length, writeUtf8 } from "../../../core/utf8.ts";
import type { Commit, HeadChange, NewRow } from "../../ledger/store-port.ts";
import { spansOf } from "../staged-rows.ts";
import type { SharingRule } from "../values/sharing-rule.ts";
import { bytesField, type Parameter, records } from "./connection.ts";
import { SharedRows } from "./shared-rows.ts";

export const commitSql = "SELECT * FROM ledger.commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)";
const sharingSql = "SELECT * FROM ledger.commit_sharing($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)";

/** `values` are those after the process and the number. Throws StoreError if the rows of a log have a gap. */
export function commitStatement(commit: Commit, rule: SharingRule): { sql: string; values: Parameter[] } {
  const shared = new SharedRows(rule);
  const values = commitArguments(
    { ...commit, rows: commit.rows.map((row) => shared.take(row)) },
    shared.pieces,
  );
  const sharing = shared.arguments;
  return sharing === undefined
    ? { sql: commitSql, values }
    : { sql: sharingSql, values: [...values, ...sharing] };
}

/** Returns the values for {@link commitSql}. The bytes of the rows come after `before`. */
export function commitArguments(commit: Commit, before: readonly Uint8Array[] = []): Parameter[] {
  const { rows, heads, subtrees = [], signed = [], logged = [], damage = [] } = commit;
  assert((commit.removals ?? commit.also ?? commit.unneeded) === undefined, "no cluster runs on PostgreSQL");
  return [
    `{${inLockOrder(heads).map(headChange).join(",")}}`,
    ...packRows(before, rows),
    records(stagedSpans(commit), (fields) => fields),
    records(subtrees, ({ log, level, index, root }) => [log, level, index, root]),
    records(inLockOrder(signed), ({ contextId, generation, size, root, isContradiction = false }) => [
      ...[encodeUtf8(contextId), generation, size, root, isContradiction],
    ]),
    records(logged, ({ contextId, size }) => [encodeUtf8(contextId), size]),
    records(damage, ({ log, sequence, damaged }) => [log, sequence, damaged]),
  ];
}

/** All processes lock contexts in one order, so that no two wait for each other. */
export function inLockOrder<Item extends { readonly contextId: string }>(items: readonly Item[]): Item[] {
  return items.toSorted((a, b) => Number(a.contextId > b.contextId) - Number(a.contextId < b.contextId));
}

function headChange({ contextId, from, to }: HeadChange): string {
  const was = from === undefined ? ",," : `${from.log},${from.latest},${from.appendedAtNs}`;
  const is = `${to.log},${to.latest},${to.lamport},${to.appendedAtNs},${to.bytes},${to.createdAtNs}`;
  return `"(${bytesField(encodeUtf8(contextId))},${was},${is})"`;
}

/** All bytes go in one value, which is sent as it is; in an array they would be sent as text. */
function packRows(
  before: readonly Uint8Array[],
  rows: readonly NewRow[],
): [places: string, bytes: Uint8Array] {
  let length = before.reduce((sum, piece) => sum + piece.length, 0);
  for (const { key, contentHash, wire, findableId = "" } of rows)
    length += utf8Length(key) + contentHash.length + wire.length + utf8Length(findableId);
  const bytes = Buffer.allocUnsafe(length);
  let at = 0;
  for (const piece of before) {
    bytes.set(piece, at);
    at += piece.length;
  }
  let places = "";
  for (const { log, sequence, key, contentHash, wire, findableId } of rows) {
    const first = at + 1;
    const keyBytes = writeUtf8(bytes, at, key) - at;
    bytes.set(contentHash, at + keyBytes);
    bytes.set(wire, at + keyBytes + contentHash.length);
    at += keyBytes + contentHash.length + wire.length;
    const idBytes = findableId === undefined ? undefined : writeUtf8(bytes, at, findableId) - at;
    at += idBytes ?? 0;
    places += `,"(${log},${sequence},${first},${keyBytes},${contentHash.length},${wire.length},${idBytes ?? ""})"`;
  }
  return [`{${places.slice(1)}}`, bytes];
}

/** Returns `ledger.span` of each log whose new rows are not exactly those that its head moves over. */
function stagedSpans({ rows, heads }: Commit): (number | undefined)[][] {
  const spans = spansOf(rows);
  const staged: (number | undefined)[][] = [];
  for (const { from, to } of heads) {
    const span = spans.get(to.log);
    spans.delete(to.log);
    const next = from?.log === to.log ? from.latest + 1 : 1;
    if ((span?.first ?? next) !== next || (span?.next ?? next) !== to.latest + 1)
      staged.push([to.log, span?.first, span && span.next - 1, to.latest]);
  }
  for (const [log, { first, next }] of spans) staged.push([log, first, next - 1, undefined]);
  return staged;
}
