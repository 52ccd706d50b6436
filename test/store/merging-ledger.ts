/**
 * Numbered commits that keep the merge at work: one busy context, whose merge takes many steps, and more quiet ones than one step takes.
 *
 * @module
 */

import type { Commit, NewRow } from "../../src/record/ledger/store-port.ts";
import { heapFaults } from "../../src/record/store/heap/heap-faults.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import type { OpenWriter } from "./open-writer.ts";
import { sampleHead, sampleRow, sampleSubtree } from "./sample-rows.ts";

/** A pass begins after about two commits. */
export const shortTail = 300;

const busyLog = 1;
const logs = Array.from({ length: 201 }, (_, index) => index + 1);
const contextOf = (log: number): string => `c${String(log).padStart(3, "0")}`;
const rowOf = (log: number, sequence: number): NewRow =>
  sampleRow(log, sequence, { key: `k${sequence % 3}`, id: `i${sequence}` });

/** Returns how many entries a log has after commit `number`. */
function latestAfter(log: number, number: number): number {
  return log === busyLog ? 60 * number + (number >= 3 ? 4200 : 0) : Math.ceil(number / 2);
}

export function mergingCommit(number: number): Commit {
  const rows: NewRow[] = [];
  const heads = logs.flatMap((log) => {
    const [before, latest] = [latestAfter(log, number - 1), latestAfter(log, number)];
    for (let sequence = before + 1; sequence <= latest; sequence += 1) rows.push(rowOf(log, sequence));
    const from = before === 0 ? undefined : sampleHead(log, before);
    return before === latest ? [] : { contextId: contextOf(log), from, to: sampleHead(log, latest) };
  });
  return { rows, heads };
}

/** Returns the number of the commit that ends with this many entries of the busy context. */
export function commitNumber(busyEntries = 0): number {
  return (busyEntries - (busyEntries > 4200 ? 4200 : 0)) / 60;
}

/** Returns in what a file differs from the state after one commit from `acknowledged` on. */
export function problemsOf(reader: SqliteReader, acknowledged: number): string[] {
  const number = commitNumber(reader.head(contextOf(busyLog))?.latest);
  if (number < acknowledged) return [`${number} commits, of ${acknowledged} acknowledged`];
  const contexts = logs
    .map((log) => ({ contextId: contextOf(log), head: sampleHead(log, latestAfter(log, number)) }))
    .filter(({ head }) => head.latest > 0);
  const entries = contexts.reduce((sum, { head }) => sum + head.latest, 0);
  const checks: [name: string, found: unknown, wanted: unknown][] = [
    ["heads", reader.list({ prefix: "", startAfter: "", limit: 999 }), contexts],
    ["totals", reader.totals(), { contexts: contexts.length, entries, bytes: 16 * entries }],
    ["the end of the order", reader.order().end, entries],
    ["contexts without a leaf", reader.unlogged(999).length, contexts.length],
  ];
  const problems = checks.flatMap(([name, found, wanted]) => (Bun.deepEquals(found, wanted) ? [] : name));
  // The first and last logs of the steps of a pass.
  for (const log of [busyLog, 2, 193, 194, 201])
    if (!hasEntries(reader, log, latestAfter(log, number))) problems.push(`entries of log ${log}`);
  return problems;
}

/** As `problemsOf`, before and after the merge of everything. */
export function problemsThroughMerge(open: OpenWriter, acknowledged: number): string[] {
  const reader = new SqliteReader(open.paths.ledger);
  using _ = { [Symbol.dispose]: () => reader.close() };
  const before = problemsOf(reader, acknowledged);
  while (open.writer.heap.step());
  const subtrees = Math.floor((reader.head(contextOf(busyLog))?.latest ?? 0) / 256);
  const roots = Array.from({ length: subtrees }, (_, index) => rootOf(index)).join("");
  return [
    ...before,
    ...problemsOf(reader, acknowledged).map((problem) => `after the merge: ${problem}`),
    ...heapFaults(open.db, open.writer.heap.view, 9),
    ...(reader.subtreeRoots(busyLog, 1, 0, 999).toHex() === roots ? [] : ["subtrees"]),
    ...(open.number("SELECT count(*) FROM digest") === 0 ? [] : ["digests are left"]),
  ];
}

const roots: string[] = [];
const rootOf = (index: number): string => (roots[index] ??= sampleSubtree(busyLog, index).root.toHex());

function hasEntries(reader: SqliteReader, log: number, latest: number): boolean {
  const range = { log, after: 0, through: latest, entriesMax: latest, bytesMax: Infinity };
  const all = reader.read(range);
  const ofKey = reader.read({ ...range, key: "k1" });
  // At least one of each stretch.
  const sampled = all.filter(({ sequence }) => (latest - sequence) % 61 === 0);
  const found = reader.findByIds(
    log,
    sampled.map(({ sequence }) => `i${sequence}`),
  );
  return (
    all.length === latest &&
    all.every(
      ({ sequence, wire }, index) => sequence === index + 1 && wire[15] === (log * 31 + sequence) % 251,
    ) &&
    Bun.deepEquals(
      ofKey,
      all.filter(({ sequence }) => sequence % 3 === 1),
    ) &&
    Bun.deepEquals([...found.values()], sampled)
  );
}
