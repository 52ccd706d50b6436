/**
 * The schema, as ordered steps that are never edited once released. Each is applied in one
 * transaction and recorded with its time and checksum. The text of a new step may stand in the list.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import ledgerSql from "./migrations/0001-ledger.sql" with { type: "text" };
import integritySql from "./migrations/0002-integrity.sql" with { type: "text" };
import rosterSql from "./migrations/0003-roster.sql" with { type: "text" };
import replicasSql from "./migrations/0004-replicas.sql" with { type: "text" };
import soleCopiesSql from "./migrations/0005-sole-copies.sql" with { type: "text" };
import erasureSql from "./migrations/0006-erasure.sql" with { type: "text" };
import blocksSql from "./migrations/0007-blocks.sql" with { type: "text" };
import heapSql from "./migrations/0008-heap.sql" with { type: "text" };
import consumersSql from "./migrations/0009-consumers.sql" with { type: "text" };
import indexesSql from "./migrations/0010-indexes.sql" with { type: "text" };
import catalogSql from "./migrations/0011-catalog.sql" with { type: "text" };
import sharedValuesSql from "./migrations/0012-shared-values.sql" with { type: "text" };
import { queryOnce, StoreOpenError } from "./sqlite-failure.ts";

export interface Migration {
  /** 1 for the first; each is one more than the one before. */
  readonly version: number;
  readonly name: string;
  readonly sql: string;
  /** True if programs that do not know the step can use the file. It is recorded where they do not look. */
  readonly isCompatible?: boolean;
}

/** The steps that a program must know to open any file. */
export const migrations: readonly Migration[] = [
  { version: 1, name: "ledger", sql: ledgerSql },
  { version: 2, name: "integrity", sql: integritySql },
  { version: 3, name: "roster", sql: rosterSql },
  { version: 4, name: "replicas", sql: replicasSql },
  { version: 5, name: "sole-copies", sql: soleCopiesSql },
  { version: 6, name: "erasure", sql: erasureSql },
  { version: 7, name: "blocks", sql: blocksSql },
  { version: 8, name: "heap", sql: heapSql },
  { version: 9, name: "consumers", sql: consumersSql },
  { version: 10, name: "indexes", sql: indexesSql },
];

/** Programs must know this step once the file has had a shared value. */
export const sharedValuesStep = 12;

export const allMigrations: readonly Migration[] = [
  ...migrations,
  { version: 11, name: "catalog", sql: catalogSql, isCompatible: true },
  { version: sharedValuesStep, name: "shared-values", sql: sharedValuesSql, isCompatible: true },
];

type MigrationTable = "migration" | "compatible_migration";

/** Marks the file as a ledger: "CLgr". */
export const applicationId = 0x434c6772;

/** One migration that a file has had. */
export interface AppliedMigration {
  readonly version: number;
  readonly name: string;
  readonly checksum: string;
}

/**
 * Brings the schema of an open ledger, or of an empty file, to the newest of `steps`. Throws
 * StoreOpenError if the file is further than that, or had other steps. `path` is for the messages.
 */
export function migrate(db: Database, path: string, steps: readonly Migration[] = allMigrations): void {
  const applied = appliedMigrations(db);
  const known = steps.at(-1)?.version ?? 0;
  const newest = applied.at(-1)?.version ?? 0;
  if (newest > known) {
    throw new StoreOpenError(
      "newer-schema",
      `Cannot open ${path}: its schema is version ${newest}, and this program knows versions up to ${known}; ` +
        "open it with the newer program that wrote it",
    );
  }
  applied.push(...appliedMigrations(db, "compatible_migration"));
  for (const step of steps) {
    const was = applied.find(({ version }) => version === step.version);
    if (was === undefined) apply(db, step);
    else if (was.checksum !== checksumOf(step)) {
      throw new StoreOpenError(
        "damaged",
        `Cannot open ${path}: its schema version ${was.version} (${was.name}) is not the one this program has; ` +
          "open it with the program that wrote it, or restore it from a backup",
      );
    }
  }
}

/** Returns the migrations a file has had, oldest first; none for an empty file. */
export function appliedMigrations(db: Database, table: MigrationTable = "migration"): AppliedMigration[] {
  const present = queryOnce(db, `SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = '${table}'`);
  if (present.length === 0) return [];
  const rows = queryOnce(db, `SELECT version, name, checksum FROM ${table} ORDER BY version`);
  return rows.map(([version, name, checksum]) => ({
    version: Number(version),
    name: String(name),
    checksum: String(checksum),
  }));
}

function apply(db: Database, step: Migration): void {
  const table: MigrationTable = step.isCompatible ? "compatible_migration" : "migration";
  db.run("BEGIN IMMEDIATE");
  try {
    db.run(`PRAGMA application_id = ${applicationId}`);
    db.run(`CREATE TABLE IF NOT EXISTS ${table} ${migrationColumns}`);
    db.run(step.sql);
    db.run(
      `INSERT INTO ${table} (version, name, checksum, applied_at_ms)
       VALUES (?, ?, ?, ?)`,
      [step.version, step.name, checksumOf(step), Date.now()],
    );
    db.run("COMMIT");
  } catch (error) {
    if (db.inTransaction) db.run("ROLLBACK");
    throw error;
  }
}

const migrationColumns = `(
  version       INTEGER NOT NULL PRIMARY KEY,
  name          TEXT    NOT NULL,
  checksum      TEXT    NOT NULL,
  applied_at_ms INTEGER NOT NULL
) STRICT`;

/** SHA-256 in hexadecimal of the step's text. */
function checksumOf(step: Migration): string {
  return new Bun.CryptoHasher("sha256").update(step.sql).digest("hex");
}
