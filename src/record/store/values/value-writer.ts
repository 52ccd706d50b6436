/**
 * Writes the tables of `migrations/0012-shared-values.sql`. References are rows of their own, so they can be removed even if the bytes
 * around them are damaged.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { compressed, decompressed } from "../heap/heap-rows.ts";
import { sharedValuesStep } from "../migrations.ts";
import { DamageError, unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { chunksOf } from "./chunks.ts";
import { ValueReader } from "./value-reader.ts";
import { sharedFormOf, type Value } from "./value-tree.ts";

/** No block and no value has this number. */
const passingParent = 0;
/** This less the number of a log is the parent of the values that its erased entries have released. */
export const releasedParentMax: number = -(2 ** 52);
/** About what the deletion of one value writes beside its chunk: pages of both tables and of their indexes. */
const deletionBytes = 24 * 1024;

/** Works within the caller's transaction. Throws what SQLite throws, and DamageError. */
export class ValueWriter {
  readonly #reader: ValueReader;
  readonly #sql: Statements<typeof texts>;
  #releasingLog: number | undefined;

  constructor(db: Database) {
    this.#reader = new ValueReader(db);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Gives `parent` these parts, and stores the values that are missing or damaged. */
  add(parent: number, parts: readonly Value[]): void {
    this.#sql.requireStep.run();
    const loose: number[] = [];
    this.#link(parent, parts, loose);
    this.#deleteUnused(loose);
  }

  /** Takes the parts from `parent`, and deletes each value that loses its last reference. */
  remove(parent: number): void {
    const loose = this.#unlink(parent);
    if (this.#releasingLog === undefined) this.#deleteUnused(loose);
    else this.#release(this.#releasingLog, loose);
  }

  /** During `work`, {@link remove} writes only a few rows, and leaves the values to {@link deleteReleased}. */
  releasing(log: number, work: () => void): void {
    this.#releasingLog = log;
    try {
      work();
    } finally {
      this.#releasingLog = undefined;
    }
  }

  /** Returns the logs that have released values. Needs no transaction. */
  releasingLogs(): number[] {
    const parents = (unlessDamaged(() => this.#sql.releasedParents.values()) ?? []).flat() as number[];
    return parents.map((parent) => releasedParentMax - parent);
  }

  /** Deletes released values that nothing else refers to, and writes about `bytesMax` at most. Returns true while more are left. */
  deleteReleased(log: number, bytesMax: number): boolean {
    const parent = releasedParentMax - log;
    for (let bytes = 0; ;) {
      const [[id, chunkBytes] = []] = this.#sql.lastPart.values(parent) as [number, number | null][];
      if (id === undefined) return false;
      const cost = deletionBytes + (chunkBytes ?? 0);
      if (bytes > 0 && bytes + cost > bytesMax) return true;
      bytes += cost;
      this.#sql.deletePart.run(parent, id);
      this.#release(log, this.#deleteIfUnused(id));
    }
  }

  /** Overwrites the damaged values among these sound bytes, which heals the other entries that have them. */
  heal(bytes: Uint8Array): void {
    if (this.#sql.any.get() === null) return;
    const chunks = chunksOf(bytes);
    if (chunks.length < 2) return;
    this.add(passingParent, sharedFormOf(chunks).parts);
    this.remove(passingParent);
  }

  /** `loose` collects the former parts of damaged lists. */
  #link(parent: number, parts: readonly Value[], loose: number[]): void {
    loose.push(...this.#unlink(parent));
    for (const [number, part] of parts.entries())
      this.#sql.insertPart.run(parent, number, this.#store(part, loose));
  }

  /** Returns its id. A stored value is compared first, so that a new entry does not inherit damage. */
  #store(value: Value, loose: number[]): number {
    const { hash, bytes, parts } = value;
    const [found] = this.#sql.find.values(hash) as [id: number, frame: unknown][];
    if (found !== undefined && this.#isSound(value, ...found)) return found[0];
    const frame = parts.length === 0 ? compressed(bytes) : null;
    const id = found?.[0] ?? Number(this.#sql.insertValue.run(hash, frame).lastInsertRowid);
    if (found !== undefined && this.#sql.overwrite.run(frame, id, hash).changes === 0)
      throw new DamageError("the index of shared values leads to another value");
    if (parts.length > 0) this.#link(id, parts, loose);
    return id;
  }

  #isSound({ bytes, parts }: Value, id: number, frame: unknown): boolean {
    if (parts.length === 0) return isSame(decompressed(frame, bytes.length), bytes);
    const stored = new Uint8Array(bytes.length);
    return frame === null && this.#reader.fill(id, stored) && isSame(stored, bytes);
  }

  /** Returns the former parts. */
  #unlink(parent: number): number[] {
    const children = this.#sql.children.values(parent).flat() as number[];
    if (children.length > 0) this.#sql.deleteParts.run(parent);
    return children;
  }

  #deleteUnused(ids: number[]): void {
    for (let id = ids.pop(); id !== undefined; id = ids.pop()) ids.push(...this.#deleteIfUnused(id));
  }

  /** Returns the parts that the value had, if it is deleted. */
  #deleteIfUnused(id: number): number[] {
    if (this.#sql.isUsed.get(id) !== null) return [];
    this.#sql.deleteValue.run(id);
    return this.#unlink(id);
  }

  #release(log: number, ids: readonly number[]): void {
    for (const id of ids) this.#sql.release.run(releasedParentMax - log, id);
  }
}

function isSame(stored: Uint8Array | undefined, wanted: Uint8Array): boolean {
  return stored !== undefined && Buffer.compare(stored, wanted) === 0;
}

const texts = {
  requireStep: `INSERT OR IGNORE INTO migration SELECT * FROM compatible_migration WHERE version = ${sharedValuesStep}`,
  any: "SELECT 1 FROM shared_value LIMIT 1",
  find: "SELECT id, chunk FROM shared_value WHERE hash = ?",
  insertValue: "INSERT INTO shared_value (hash, chunk) VALUES (?, ?)",
  // SQLite trusts the id in the index, so the row's own hash is compared too.
  overwrite: "UPDATE shared_value SET chunk = ? WHERE id = ? AND +hash = ?",
  deleteValue: "DELETE FROM shared_value WHERE id = ?",
  insertPart: "INSERT INTO shared_part (parent, number, child) VALUES (?, ?, ?)",
  children: "SELECT child FROM shared_part WHERE parent = ?",
  deleteParts: "DELETE FROM shared_part WHERE parent = ?",
  release: "INSERT OR IGNORE INTO shared_part (parent, number, child) VALUES (?1, ?2, ?2)",
  releasedParents: `SELECT DISTINCT parent FROM shared_part WHERE parent <= ${releasedParentMax}`,
  lastPart: `SELECT number, length(chunk) FROM shared_part LEFT JOIN shared_value ON id = number WHERE parent = +? ORDER BY number DESC LIMIT 1`,
  deletePart: "DELETE FROM shared_part WHERE parent = ? AND number = ?",
  isUsed: "SELECT 1 FROM shared_part WHERE child = ? LIMIT 1",
};
