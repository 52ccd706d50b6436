/**
 * The two ends of a copy: data directories and PostgreSQL databases that no server has open.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { existsSync } from "node:fs";
import type { ConsumerTable } from "../consumers/consumer-table.ts";
import { type ConsumerRow, standingConsumers } from "../../core/consumer.ts";
import { unhex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { isPostgresUrl, withoutPassword } from "../../core/postgres-url.ts";
import type { Store, WholeStore } from "../ledger/store-port.ts";
import { askedGeneration } from "../proofs/keys/new-generation.ts";
import { SqliteCatalog } from "../store/catalog/sqlite-catalog.ts";
import { markMoved, markUnfinished, movedTo, removeMarks, requireServable } from "../store/copy-marks.ts";
import { dataPaths } from "../store/data-directory.ts";
import { openOfflineStore } from "../store/offline-store.ts";
import type { PostgresAddress } from "../store/postgres/endpoints.ts";
import { movedPlace } from "../store/postgres/offline-changes.ts";
import { Postgres, type PostgresStore } from "../store/postgres/postgres-store.ts";
import { theRow } from "../store/postgres/presence.ts";
import { sqliteConsumers } from "../store/sqlite-consumers.ts";
import { openSqliteStore, type SqliteStoreOptions } from "../store/sqlite-store.ts";

export type Access = Omit<PostgresAddress, "url"> & Pick<SqliteStoreOptions, "workerUrl">;

interface Side extends AsyncDisposable {
  /** Returns the place that its ledger has moved to; undefined if it has not. */
  movedTo(): Promise<string | undefined>;
  /** Keeps servers out, and tells them where the ledger is. */
  markMoved(place: string): Promise<void>;
}

export interface Source extends Side {
  readonly store: WholeStore & Pick<Store, "inheritedAccess" | "order" | "changes">;
  /** Undefined if their table is damaged. */
  readonly consumers: readonly ConsumerRow[] | undefined;
  /** The public keys that a database knows its servers by; none for a directory. */
  readonly publicKeys: readonly Uint8Array[];
  /** What `keygen --restored` has asked for, and no server has begun. */
  readonly generation: number | undefined;
  /** Throws if another process has used it since it was opened. */
  requireUnused(): Promise<void>;
}

export interface Target extends Side {
  readonly store: Store;
  /** Replaces its consumers. */
  setConsumers(consumers: readonly ConsumerRow[]): Promise<void>;
  /** Gives it the identity of the source, and deletes its indexes, which no erasure of a copy would reach. No server starts on it until `finish`. */
  begin(ledgerId: Uint8Array, publicKeys: readonly Uint8Array[]): Promise<void>;
  /** Notes how many entries of the access context grant nothing, unless it knows of more. */
  inheritAccess(latest: number): Promise<void>;
  /** Throws if a failover may have lost what was written. So does `finish`. */
  requireIntact(): Promise<void>;
  finish(): Promise<void>;
  /** Tells if something was begun and not finished. */
  isUnfinished(): Promise<boolean>;
}

/** The second column changes when a process opens the ledger, and when one that stood still goes on. */
const sourceSql = `SELECT keys,
  concat_ws(' ', next_log, (SELECT sum(commits) FROM ledger.gate), (SELECT count(*) FROM ledger.server)) FROM ledger.ledger`;

const inheritSql = `WITH earlier AS (DELETE FROM ledger.inherited_access WHERE latest < $1::bigint)
  INSERT INTO ledger.inherited_access VALUES ($1::bigint) ON CONFLICT DO NOTHING`;

const clearIndexesSql = `DO $$ BEGIN
  IF EXISTS (SELECT FROM ledger.index_state) THEN TRUNCATE ledger.index_state, ledger.index_row; END IF;
END $$`;

export async function openSource(place: string, access: Access): Promise<Source> {
  if (isPostgresUrl(place)) {
    const { postgres, store } = await openDatabase(place, access, false);
    const consumers = standingConsumers(await consumersOf(postgres.consumers));
    // The first reading of the order writes, which must not look like another process.
    if (consumers.length > 0) await store.order();
    const look = async (): Promise<[string[], string]> => theRow(await postgres.execute(sourceSql));
    const [keys, opened] = await look();
    return {
      store,
      consumers,
      publicKeys: keys.flatMap((key) => unhex(key) ?? []),
      generation: undefined,
      movedTo: async () => (await marksOf(postgres)).movedTo,
      markMoved: (other) => postgres.markMoved(other),
      [Symbol.asyncDispose]: () => store.close(),
      async requireUnused() {
        if ((await look())[1] === opened) return;
        throw new Error(
          `another process uses ${withoutPassword(place)}, or it is the target too; stop that one, or name another target`,
        );
      },
    };
  }
  const paths = dataPaths(place);
  if (movedTo(paths) === undefined) requireServable(place);
  const generation = askedGeneration(place);
  const store = openOfflineStore(place);
  const close = async (): Promise<void> => store[Symbol.dispose]();
  if (store.isOfCluster()) {
    await close();
    throw ofCluster(place);
  }
  const consumers = store.consumers();
  return {
    store,
    consumers: consumers && standingConsumers(consumers),
    publicKeys: [],
    generation,
    movedTo: async () => movedTo(paths),
    markMoved: async (other) => markMoved(paths, other),
    // Its lock keeps servers out.
    requireUnused: async () => {},
    [Symbol.asyncDispose]: close,
  };
}

export async function openTarget(place: string, access: Access): Promise<Target> {
  if (isPostgresUrl(place)) {
    const { postgres, store } = await openDatabase(place, access, true);
    return {
      store,
      setConsumers: (rows) => setConsumers(postgres.consumers, rows),
      [Symbol.asyncDispose]: () => store.close(),
      movedTo: async () => (await marksOf(postgres)).movedTo,
      markMoved: (other) => postgres.markMoved(other),
      async begin(ledgerId, publicKeys) {
        await postgres.beginCopy(ledgerId, publicKeys);
        await postgres.execute(clearIndexesSql);
        await postgres.execute("SELECT ledger.truncate_catalog()");
      },
      async inheritAccess(latest) {
        if (latest > (await store.inheritedAccess())) await postgres.execute(inheritSql, latest);
      },
      isUnfinished: async () => (await marksOf(postgres)).isUnfinished,
      requireIntact: () => postgres.checkPrimary(),
      async finish() {
        await postgres.checkPrimary();
        await postgres.execute("UPDATE ledger.ledger SET is_copying = false");
      },
    };
  }
  const paths = dataPaths(place);
  const store = await openSqliteStore({ directory: place, workerUrl: access.workerUrl, isCopy: true });
  const consumers = sqliteConsumers(store, async (change) => {
    await store.commit({ rows: [], heads: [], consumers: [change] });
  });
  return {
    store,
    setConsumers: (rows) => setConsumers(consumers, rows),
    [Symbol.asyncDispose]: () => store.close(),
    movedTo: async () => movedTo(paths),
    markMoved: async (other) => markMoved(paths, other),
    async begin(ledgerId) {
      if ((await store.query("read the roster", "SELECT 1 FROM roster")).length > 1) throw ofCluster(place);
      markUnfinished(paths);
      writeTo(paths.ledger, "UPDATE node SET id = ?", ledgerId);
      // The manifests first, so that none names missing rows.
      writeTo(paths.ledger, "DELETE FROM index_state");
      writeTo(paths.ledger, "DELETE FROM index_row");
      const catalog = new SqliteCatalog(store);
      await catalog.clear((await catalog.state()).version);
    },
    async inheritAccess(latest) {
      if (latest > (await store.inheritedAccess()))
        writeTo(paths.ledger, "REPLACE INTO inherited_access (rowid, latest) VALUES (1, ?)", latest);
    },
    isUnfinished: async () => existsSync(paths.unfinishedCopy) && movedTo(paths) === undefined,
    requireIntact: async () => {},
    finish: async () => removeMarks(paths),
  };
}

async function consumersOf(table: ConsumerTable): Promise<ConsumerRow[]> {
  // Each can have a reset, and servers that create consumers at the same moment can each exceed the limit by one.
  return await table.list({ startAfter: "", limit: 3 * limits.consumersMax });
}

async function setConsumers(table: ConsumerTable, rows: readonly ConsumerRow[]): Promise<void> {
  for (const row of await consumersOf(table)) await table.change({ kind: "drop", row });
  for (const row of rows) await table.change({ kind: "put", row });
}

function writeTo(file: string, sql: string, ...values: (Uint8Array | number)[]): void {
  using db = new Database(file);
  db.run("PRAGMA busy_timeout = 10000; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON");
  db.run(sql, values);
}

async function openDatabase(
  url: string,
  access: Access,
  isCopy: boolean,
): Promise<{ postgres: Postgres; store: PostgresStore }> {
  const postgres = new Postgres({ address: { ...access, url }, mayCreate: isCopy, isCopy });
  return { postgres, store: await postgres.openUnused() };
}

async function marksOf(postgres: Postgres): Promise<{ isUnfinished: boolean; movedTo: string | undefined }> {
  const [isCopying, name] = theRow(
    await postgres.execute<[boolean, string | null]>("SELECT is_copying, name FROM ledger.ledger"),
  );
  const place = movedPlace(isCopying, name);
  return { isUnfinished: isCopying && place === undefined, movedTo: place };
}

function ofCluster(directory: string): Error {
  return new Error(
    `${directory} is one node of a cluster, which need not have every context; use backup while the cluster runs, and then restore`,
  );
}
