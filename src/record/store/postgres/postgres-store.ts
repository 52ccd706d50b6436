/**
 * The Store in a PostgreSQL database, which any number of processes share.
 *
 * @module
 */

import { randomBytes } from "node:crypto";
import type { CatalogStore } from "../catalog-store.ts";
import type { ConsumerTable } from "../../consumers/consumer-table.ts";
import type { Notices } from "../../../core/log.ts";
import { databaseOf } from "../../../core/postgres-url.ts";
import type { IndexStore } from "../index-store.ts";
import {
  type Commit,
  type CommitOutcome,
  DatabaseError,
  type OpenStore,
  type OtherWriters,
  type ScrubPasses,
  StoreError,
  type StoreNews,
  type WholeStore,
} from "../../ledger/store-port.ts";
import { singleFlight } from "../../../system/tasks/serial.ts";
import type { Share } from "../../../system/tasks/share.ts";
import { StoreOpenError } from "../sqlite-failure.ts";
import { SharingRule } from "../values/sharing-rule.ts";
import { batched } from "./batched.ts";
import { postgresCatalog } from "./catalog.ts";
import { PostgresOrder } from "./commit-order.ts";
import { commitStatement } from "./commit-statement.ts";
import type { Query } from "./connection.ts";
import { postgresConsumers } from "./consumers.ts";
import { Database, type Deadlines } from "./database.ts";
import type { PostgresAddress } from "./endpoints.ts";
import { compact, erase, erasureNews, remnants, wipe } from "./erasure.ts";
import { Hints } from "./hints.ts";
import { postgresIndexes } from "./indexes.ts";
import { failedOver } from "./inheritance.ts";
import { PostgresJournal } from "./journal.ts";
import { beginCopy, beginGeneration, keyList, markMoved } from "./offline-changes.ts";
import { copyingText, Presence, type PresenceParts, theRow } from "./presence.ts";
import { promisesOf, readDurability } from "./primary.ts";
import { postgresReads } from "./reads.ts";
import { migrate } from "./schema.ts";
import { postgresScrubPasses } from "./scrub-passes.ts";
import { Shares } from "./shares.ts";
import { turnsOf } from "./turns.ts";

const beatMs = 1000;
const pollMs = { withHints: 1000, without: 25 };
/** Polling rests so many times as long as it takes, at least, and for no longer than this. */
const pollRest = { factor: 4, maxMs: 5000 };
const goodByeMs = 500;
/** A statement that took longer may have waited for a standby until that was taken out of the settings. */
const slowCommitMs = 100;
/** A server that was killed counts for 5 seconds. */
const goneMs = 5500;
const copyCutOff = "the database has failed over, and may have lost what was written; run the command again";

export interface PostgresOptions {
  readonly address: PostgresAddress;
  /** False if a database without a ledger is refused. */
  readonly mayCreate: boolean;
  /** True for the one who copies a ledger into it. */
  readonly isCopy?: boolean;
  readonly notices?: Notices;
  readonly log?: PresenceParts["log"];
  readonly deadlines?: Deadlines;
}

/** What all servers of a ledger have in common, and what this one tells the others. */
export interface ServerClaim {
  readonly name: string;
  readonly publicKeys: readonly Uint8Array[];
  /** Those of them that sign no more. */
  readonly retired: readonly Uint8Array[];
  readonly keyFile: string;
  readonly describe: () => string;
}

export type PostgresStore = OpenStore & WholeStore & AsyncDisposable;

const ignore = (): void => {};

/** One process's share of the database. It outlives the stores that it opens, one after the other. */
export class Postgres implements OtherWriters {
  readonly processId: string = randomBytes(16).toHex();
  /** The places where erased bytes can stay. */
  readonly remnants: typeof remnants = remnants;
  readonly journal: PostgresJournal;
  readonly consumers: ConsumerTable = postgresConsumers(
    this.#lane("read"),
    this.#lane("commit"),
    this.processId,
  );
  readonly indexes: IndexStore = postgresIndexes(this.#lane("read"));
  readonly catalog: CatalogStore = postgresCatalog(this.#lane("read"));
  readonly scrubPasses: ScrubPasses = postgresScrubPasses(this.#lane("read"));
  readonly takeTurn: OtherWriters["takeTurn"];
  readonly passTurn: OtherWriters["passTurn"];
  readonly databaseName: string;
  readonly #options: PostgresOptions & Required<Omit<PostgresOptions, "deadlines">>;
  readonly #shares = new Shares(this.processId, { monotonicMs: () => performance.now() });
  readonly #sharingRule = new SharingRule();
  readonly #presence: Presence;
  readonly #hints: Hints;
  /** Logs that this process could not discard. */
  readonly #leftOver = new Set<number>();
  readonly #erasureListeners: StoreNews["erased"][] = [];
  #database: Database | undefined;
  #news: StoreNews | undefined;
  #commits = 0;
  #conflicts = 0;
  #damage = "";
  #erasures = 0;
  readonly #lookForErasures = erasureNews(this.#lane("signal"), (contextId) => this.#erased(contextId));

  constructor(options: PostgresOptions) {
    this.#options = {
      isCopy: false,
      notices: { raise: ignore, clear: ignore },
      log: { warn: ignore, error: ignore },
      ...options,
    };
    this.databaseName = databaseOf(options.address.url, options.address.env);
    const { processId } = this;
    const query = this.#lane("signal");
    this.#presence = new Presence({
      ...this.#options,
      processId,
      shares: this.#shares,
      news: () => this.#news,
    });
    this.#hints = new Hints({
      processId,
      query,
      contextChanged: (contextId) => this.#news?.changed(contextId),
      groupsChanged: () => this.journal.changed(),
      erased: () => {
        // The next look comes within a second.
        this.#lookForErasures().catch(ignore);
      },
    });
    this.journal = new PostgresJournal(processId, this.#lane("read"), () => this.#hints.groupsChanged());
    ({ takeTurn: this.takeTurn, passTurn: this.passTurn } = turnsOf(this.#lane("turn"), processId));
  }

  get durability(): OtherWriters["durability"] {
    return this.#presence.durability;
  }

  get doesUpkeep(): boolean {
    return this.#presence.doesUpkeep;
  }

  /** For `/readyz` and `/metrics`. */
  get reading() {
    const { servers, doesUpkeep, durability } = this.#presence;
    return {
      /** HOST:PORT; undefined while there is none. */
      primary: this.#database?.primary?.endpoint.name,
      servers,
      doesUpkeep,
      copies: durability.copies,
      reconnects: this.#database?.losses ?? 0,
      conflicts: this.#conflicts,
      wakesBy: this.#hints.arrive === false ? "polling" : "notifications",
    };
  }

  /** As `ShareOf`. */
  shareOf(job: string): Share {
    return this.#shares.of(job);
  }

  tell(news: StoreNews): void {
    this.#news = news;
  }

  beginReading(): () => Promise<void> {
    const { primary } = this.#presence;
    return async () => {
      if (this.durability.copies > 1) await this.#confirm(undefined);
      const now = this.#presence.primary;
      if (now?.timeline !== primary?.timeline || now?.system !== primary?.system) throw failedOver();
    };
  }

  readonly #confirm = batched(Number.POSITIVE_INFINITY, () =>
    this.#countingCopies(this.execute("SELECT ledger.confirm($1)", this.processId)),
  );

  /** Runs a statement that is on disk when it resolves, and that may be repeated. Rejects with StoreError. */
  readonly execute: Query = this.#lane("commit");

  /** Connects, and makes or migrates the schema. Rejects with StoreOpenError. */
  async open(): Promise<PostgresStore> {
    const presence = this.#presence;
    const { isCopy } = this.#options;
    // What a copy has verified or erased may be gone, so it must not finish.
    const endCopyIf = (mayLackWrites: boolean): void => {
      if (isCopy && mayLackWrites) database.close(new DatabaseError("closed", copyCutOff));
    };
    const database: Database = new Database({
      ...this.#options,
      processId: this.processId,
      arrive: async (connection, primary) => {
        endCopyIf(presence.doubts(primary));
        await migrate(connection.query, this.#options.mayCreate && presence.ledgerId === undefined);
        this.#hints.listen(connection, await presence.arrive(connection.query, primary));
        endCopyIf(presence.hasLostCommits);
        // Another primary may count erasures differently.
        this.#erased(undefined);
      },
    });
    this.#database = database;
    await database.open();
    await this.#lookForErasures().catch(ignore);
    const crash = Promise.withResolvers<Error>();
    this.#repeat(database, "heartbeat", () => this.#beat(database)).catch(crash.resolve);
    this.#repeat(database, "polling", () => this.#poll()).catch(crash.resolve);
    this.#repeat(database, "cleaning", () => this.#clean(database)).catch(crash.resolve);
    this.#repeat(database, "erasures", () => this.#lookForErasures().then(() => beatMs)).catch(crash.resolve);
    const order = new PostgresOrder({ processId: this.processId, read: database.read, write: database.turn });
    this.#repeat(database, "ordering", () => this.#advance(order)).catch(crash.resolve);
    const abort = async (): Promise<void> => {
      if (this.#database === database) this.#database = undefined;
      database.close();
    };
    const close = async (): Promise<void> => {
      this.#database = undefined;
      const goodBye = database.signal("SELECT ledger.forget($1)", this.processId).catch(ignore);
      await Promise.race([goodBye, Bun.sleep(goodByeMs)]);
      await abort();
    };
    const reads = postgresReads(database.read, () => this.#erasures);
    return {
      ...reads,
      findByIds: async (log, ids) => {
        const confirm = this.beginReading();
        const found = await reads.findByIds(log, ids);
        if (found.size > 0) await confirm();
        return found;
      },
      order: order.order,
      changes: (range) => order.changes(range),
      lastChanged: (range) => order.lastChanged(range),
      crashed: crash.promise,
      close,
      abort,
      [Symbol.asyncDispose]: close,
      nodeId: async () => new Uint8Array(presence.ledgerId ?? []),
      newLog: () => presence.newLog(),
      commit: (commit) => this.#commit(database, commit),
      discard: (log, after) => this.#discard(database, log, after),
      erase: async (steps) => {
        // A copy changes the generation itself, and sends nothing after a failover that would change it.
        await erase(database.commit, steps, isCopy ? undefined : presence.generation);
        this.#hints.erased();
        await this.#lookForErasures();
      },
      wipe: singleFlight(async () => {
        await wipe(database);
        // Deletions, those in indexes and the catalog too, do not wait for the disk.
        await this.#confirm(undefined);
      }),
      compact: singleFlight(() => compact(database)),
    };
  }

  /** Makes this process a server of the ledger. Rejects with StoreOpenError if it does not sign as the others do. */
  async serve({ name, publicKeys, retired, keyFile, describe }: ServerClaim): Promise<void> {
    const query = this.#lane("signal");
    const claim = [this.processId, describe(), name, keyList(publicKeys), keyList(retired)];
    const [refusal, has] = theRow(
      await query<["copying" | "key" | "name" | null, string | null]>(
        "SELECT * FROM ledger.serve($1, $2, $3, $4, $5)",
        ...claim,
      ),
    );
    const why = {
      copying: copyingText(has),
      key: `its ledger signs with another key than that in ${keyFile}; give every server the same file with --key-file`,
      name: `its other servers sign as ${has}, and this one would as ${name}; give every server the same --log-name and --node-name`,
    };
    if (refusal !== null)
      throw new StoreOpenError("io", `Cannot use ${this.#database?.name}: ${why[refusal]}`);
    this.#presence.describe = describe;
    this.#presence.publicKeys = publicKeys;
    await this.announce();
  }

  /** Connects as `open` does, and rejects with StoreOpenError if the ledger has a server. */
  async openUnused(): Promise<PostgresStore> {
    const store = await this.open();
    try {
      for (
        const endMs = performance.now() + goneMs;
        (await this.journal.servers()).length > 0;
        await Bun.sleep(250)
      )
        this.#requireUnused(performance.now() < endMs);
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  /** These three are described in `offline-changes.ts`. They reject with StoreError, or with StoreOpenError if a server runs. */
  async beginCopy(ledgerId: Uint8Array, publicKeys: readonly Uint8Array[]): Promise<void> {
    this.#requireUnused(await beginCopy(this.execute, ledgerId, publicKeys));
    this.#presence.ledgerId = ledgerId;
  }

  async beginGeneration(publicKeys: readonly Uint8Array[]): Promise<void> {
    this.#requireUnused(await beginGeneration(this.execute, publicKeys));
  }

  async markMoved(place: string): Promise<void> {
    this.#requireUnused(await markMoved(this.execute, place));
  }

  /** Notices a failover now: behind a pooler, only the next heartbeat would. Rejects with StoreError. */
  async checkPrimary(): Promise<void> {
    if (this.#database !== undefined) await this.#beat(this.#database);
    // This waits for the arrival on a new primary.
    await this.execute("SELECT 1");
  }

  /** Tells the others now, and not with the next heartbeat, how this server is described. Rejects with StoreError. */
  announce(): Promise<void> {
    return this.#presence.beat(this.#lane("signal"), this.#presence);
  }

  /** The server is about to end: calls that still wait for the database fail now, so that their clients are told. */
  stopWaiting(): void {
    if (this.#database !== undefined && this.#database.silentMs > 100) this.#database.close();
  }

  /** Tells `listener` of the erasures of all servers, as `StoreNews.erased` does. */
  onErased(listener: StoreNews["erased"]): void {
    this.#erasureListeners.push(listener);
  }

  #requireUnused(isUnused: boolean): void {
    if (isUnused) return;
    const why = `a server has ${this.#database?.name} open; stop all of its servers, and try again`;
    throw new StoreOpenError("locked", why);
  }

  async #commit(database: Database, commit: Commit): Promise<CommitOutcome> {
    const number = ++this.#commits;
    const { sql, values } = commitStatement(commit, this.#sharingRule);
    const startMs = performance.now();
    const [logs, isFlushed, hasListeners] = theRow(
      await this.#countingCopies(
        database.commit<[bigint[], boolean, boolean]>(sql, this.processId, number, ...values),
      ),
    );
    const syncMicros = Math.round(1000 * (performance.now() - startMs));
    if (isFlushed) this.#presence.acknowledged = number;
    const late = new Set(logs.map(Number));
    const moved: string[] = [];
    for (const { contextId, to } of commit.heads) {
      if (late.has(to.log)) moved.push(contextId);
      else if (hasListeners) this.#hints.contextChanged(contextId);
    }
    this.#conflicts += moved.length;
    return { kind: "committed", syncMicros, ...(moved.length > 0 ? { moved } : {}) };
  }

  /** Resolves as `committing` does, once `durability` tells how many copies it has waited for. */
  async #countingCopies<Result>(committing: Promise<Result>): Promise<Result> {
    const startMs = performance.now();
    const result = await committing;
    if (this.durability.copies === 1 || performance.now() - startMs < slowCommitMs) return result;
    const durability = await readDurability(this.execute).catch((cause: unknown) => {
      throw new DatabaseError("unknown", "the database does not tell how many copies it has made", { cause });
    });
    if (durability.copies < this.durability.copies) this.#presence.durability = durability;
    return result;
  }

  async #discard(database: Database, log: number, after: number): Promise<boolean> {
    try {
      return theRow(await database.read<[boolean]>("SELECT ledger.discard($1, $2)", log, after))[0];
    } catch (error) {
      if (after === 0) this.#leftOver.add(log);
      throw error;
    }
  }

  #erased(contextId: string | undefined): void {
    this.#erasures += 1;
    this.#news?.erased(contextId);
    for (const listener of this.#erasureListeners) listener(contextId);
  }

  async #beat(database: Database): Promise<number> {
    const { notices } = this.#options;
    // Settings change while a server runs, and a pooler may lead to another one without closing a connection.
    const promises =
      (await this.#presence.whyReplaced(database.signal)) ?? (await promisesOf(database.signal, database));
    if (typeof promises === "string") database.drop(promises);
    else if (promises.startedAt !== database.primary?.startedAt) database.drop("another server answers");
    // These connections would not notice a cancelled wait for it.
    else if (promises.durability.copies > 1 && database.primary.durability.copies === 1)
      database.drop("it has got a synchronous standby");
    else await this.#presence.beat(database.signal, promises);
    if (this.#hints.arrive === false) notices.raise("notifications", { ok: true, detail: noHints });
    else notices.clear("notifications");
    this.#hints.echo();
    return beatMs;
  }

  async #poll(): Promise<number> {
    const { arrive } = this.#hints;
    const { damage } = this.#presence;
    const startMs = performance.now();
    this.journal.changed();
    await this.#news?.poll();
    if (damage !== this.#damage) await this.#news?.damageChanged();
    this.#damage = damage;
    const restMs = Math.min(pollRest.maxMs, pollRest.factor * (performance.now() - startMs));
    return Math.max(arrive === true ? pollMs.withHints : pollMs.without, restMs);
  }

  /** Without this, heads would pile up until the next follower comes. */
  async #advance(order: PostgresOrder): Promise<number> {
    if (this.#presence.describe !== undefined) await order.advance();
    return beatMs;
  }

  async #clean(database: Database): Promise<number> {
    if (this.doesUpkeep) {
      await this.journal.tidy();
      for (const [log] of await database.read("SELECT ledger.forget(NULL)")) this.#leftOver.add(Number(log));
    }
    const endMs = performance.now() + beatMs;
    for (const log of this.#leftOver) {
      while (await this.#discard(database, log, 0)) if (performance.now() > endMs) return beatMs;
      this.#leftOver.delete(log);
    }
    return beatMs;
  }

  /** Works as long as the database is open, and rests as long as `work` says. Rejects only for a mistake of this program. */
  async #repeat(database: Database, name: string, work: () => Promise<number>): Promise<void> {
    const { notices } = this.#options;
    while (this.#database === database) {
      let restMs = beatMs;
      try {
        restMs = await work();
        notices.clear(name);
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        // That it is away is said already.
        const isThere = this.#database?.primary !== undefined;
        if (isThere) notices.raise(name, { ok: name !== "heartbeat", detail: error.message });
      }
      await Bun.sleep(restMs);
    }
  }

  #lane(name: "read" | "commit" | "turn" | "signal"): Query {
    return (text, ...values) =>
      this.#database?.[name](text, ...values) ??
      Promise.reject(new StoreError("closed", "the storage is not open"));
  }
}

const noHints = `none arrive from the database, so watches poll every ${pollMs.without} ms; connect without a pooler of transactions`;
