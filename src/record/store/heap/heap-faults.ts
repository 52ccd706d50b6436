/**
 * Checks what SQLite's own check cannot: that digests, pointers and `finder` are those that the blocks of `heap` give.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { checkSeal } from "../checksum.ts";
import { checkFrame, stretchEntries } from "../entries/frame.ts";
import { idSeedOf } from "../entries/stored-block.ts";
import { queryOnce, unlessDamaged } from "../sqlite-failure.ts";
import { DigestBuilder, field, parseDigest } from "./digest.ts";
import type { HeapView } from "./heap-view.ts";
import { hashesOf, placeOf, pointerBytes } from "./pointers.ts";
import { addRow, recordColumns, type RecordRow } from "./tail-loader.ts";

/** Returns about `limit` faults at most. Reads the whole heap. Throws what SQLite throws. */
export function heapFaults(db: Database, heap: HeapView, limit: number): string[] {
  heap.catchUp();
  const checks = [
    checksumFaults(db),
    digestFaults(db),
    nameFaults(db),
    boundFaults(db, heap),
    pointerFaults(db, heap),
    finderFaults(db, heap),
  ];
  return checks.flatMap((faults) => [...faults.take(limit)]);
}

function* checksumFaults(db: Database): Generator<string> {
  const values = [
    ["the digest at position", "SELECT position, NULL, records FROM digest"],
    ["the newest pointers of log", "SELECT log, latest, pointers FROM head WHERE pointers IS NOT NULL"],
    ["the frontier of log", "SELECT log, latest, frontier FROM head WHERE frontier IS NOT NULL"],
    ["a stretch of log", `SELECT log, ${stretchEntries} * (number + 1), pointers FROM stretch`],
  ] as const;
  for (const [name, sql] of values) {
    using rows = db.prepare(sql).safeIntegers(false);
    for (const row of rows.iterate()) {
      const [owner, last, value] = Object.values(row as object) as [number, number | null, unknown];
      const state = checkSeal(value, last === null ? owner : placeOf(owner, last));
      if (state !== "sound") yield `the checksum of ${name} ${owner} is wrong; no entry is lost by that`;
    }
  }
}

function* digestFaults(db: Database): Generator<string> {
  using rows = db.prepare("SELECT position, records FROM digest").safeIntegers(false);
  for (const { position, records } of rows.iterate() as Iterable<{ position: number; records: unknown }>) {
    if (checkSeal(records, position) === "sound" && parseDigest(records, position) === undefined)
      yield `the digest at position ${position} is malformed; no entry is lost by that`;
  }
}

/** Numbers that harm only later commits. */
function* boundFaults(db: Database, heap: HeapView): Generator<string> {
  for (const [log] of queryOnce(db, "SELECT log FROM head WHERE merged > ?", heap.tail.end))
    yield `the head of log ${Number(log)} is merged beyond the newest position`;
  for (const [log] of queryOnce(
    db,
    "SELECT next_log FROM totals WHERE next_log <= (SELECT max(log) FROM head)",
  ))
    yield `the number of the next log, ${Number(log)}, is not above those in use`;
}

function* nameFaults(db: Database): Generator<string> {
  const sql = `SELECT (SELECT count(*) FROM context), (SELECT count(*) FROM head),
    (SELECT count(*) FROM context CROSS JOIN head USING (log) WHERE context.id = head.id)`;
  const [names, heads, pairs] = queryOnce(db, sql)[0] ?? [];
  if (names !== pairs || heads !== pairs)
    yield `${Number(names)} ids and ${Number(heads)} heads make only ${Number(pairs)} contexts`;
}

function* pointerFaults(db: Database, heap: HeapView): Generator<string> {
  using rows = db.prepare(`SELECT ${recordColumns} FROM heap ORDER BY position`).safeIntegers(false);
  const seed = idSeedOf(db);
  const digest = new DigestBuilder();
  for (const row of rows.iterate() as Iterable<RecordRow>) {
    const { log, last, count } = row;
    const entries = `entries ${last - count + 1} to ${last} of log ${log}`;
    const state = checkFrame(row.frame, last, count);
    if (state === "damaged" || row.hashes?.length !== hashBytes * count) {
      yield `the block of ${entries} is malformed`;
      continue;
    }
    if (state === "corrected") yield `a bit is flipped in the frame of ${entries}; they can still be read`;
    digest.clear();
    addRow(digest, row, seed, heap.wires);
    const derived = digest.records.subarray(field.pointers, field.pointers + pointerBytes * count);
    const stored = unlessDamaged(() => storedPointers(heap, log, last - count, last));
    if (stored !== undefined && !sameBytes(stored, derived))
      yield `the pointers of ${entries} do not fit their block`;
  }
}

function storedPointers(heap: HeapView, log: number, after: number, through: number): Uint8Array {
  const spans = heap.pointers.spans(heap.pointers.stateOf(log), { log, after, through });
  const pieces = Array.from(spans, ({ bytes, at, first, count }) =>
    bytes.subarray(
      at + pointerBytes * Math.max(0, after + 1 - first),
      at + pointerBytes * Math.min(count, through + 1 - first),
    ),
  );
  return Bun.concatArrayBuffers(pieces, Infinity, true);
}

function* finderFaults(db: Database, heap: HeapView): Generator<string> {
  using stretches = db
    .prepare("SELECT log, number FROM stretch CROSS JOIN head USING (log)")
    .safeIntegers(false);
  using listed = db.prepare(
    "SELECT 1 FROM finder WHERE log = ? AND level IN (0, 1) AND hash = ? AND stretch = ?",
  );
  for (const { log, number } of stretches.iterate() as Iterable<{ log: number; number: number }>) {
    const pointers = unlessDamaged(() => heap.pointers.stretch(log, number));
    if (
      pointers !== undefined &&
      [...hashesOf(pointers)].some((hash) => listed.get(log, hash, number) === null)
    )
      yield `finder lacks a key or an id of entries ${stretchEntries * number + 1} to ${stretchEntries * (number + 1)} of log ${log}`;
  }
}
