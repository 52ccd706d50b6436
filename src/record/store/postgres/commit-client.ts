/**
 * The client for statements that wait for synchronous standbys. If that wait is cancelled, PostgreSQL reports success, and only a warning
 * tells that the commit may be on no standby. Bun's client drops warnings, and an ordinary role has no other way to learn of it, so
 * these statements go through [Postgres.js](https://github.com/porsager/postgres).
 *
 * @module
 */

import { SQL } from "bun";
import { existsSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";
import postgres from "postgres";
import { asError } from "../../../core/errors.ts";

export type Parameter = string | number | bigint | boolean | Uint8Array | null;

export interface CommitClientOptions {
  /** One that begins with `/` is a socket, or its directory. */
  readonly host: string;
  readonly port: number;
  readonly username: string;
  readonly password: string;
  readonly database: string;
  /** Only `prefer` goes on with a database that has no TLS. */
  readonly tls: ConnectionOptions | "require" | "prefer" | false;
  readonly channelBinding: NonNullable<postgres.Options["channel_binding"]>;
  readonly connectSeconds: number;
  /** Further startup parameters. */
  readonly settings: Readonly<Record<string, string>>;
  /** False if statements must have no names. */
  readonly prepare: boolean;
}

/** The statement may be committed on the primary alone, which has stopped waiting for its standbys. */
export class UnreplicatedError extends Error {}

/** Runs in the transaction of each statement, because a role may have turned warnings off, and a pooler keeps no setting. */
const warningsSql = "SELECT set_config('client_min_messages', 'warning', true)";
/** The function that a notice names as its source. Its text depends on the language, and it has no SQLSTATE of its own. */
const waitRoutine = "SyncRepWaitForLSN";
const wrongPassword = "28P01";
/** The database infers the type of an `unknown` value from the statement, and reads it from text. */
const oids = { bytea: 17, unknown: 705 };

type Rows = unknown[][];

/** One connection, which is never opened again. */
export class CommitClient {
  readonly #options: CommitClientOptions;
  readonly #onClose: () => void;
  #pool: postgres.Sql | undefined;
  #connecting: Promise<postgres.ReservedSql> | undefined;
  #isClosed = false;
  #cancelledWaits = 0;

  constructor(options: CommitClientOptions, onClose: () => void) {
    this.#options = options;
    this.#onClose = onClose;
  }

  /**
   * Runs one statement in a transaction of its own, or without values several, and returns the rows of the last. Rejects with
   * UnreplicatedError, with PostgresError for an error of the database, or with the error of the connection.
   */
  async query(text: string, values: readonly Parameter[]): Promise<Rows> {
    const cancelledBefore = this.#cancelledWaits;
    try {
      const rows = await this.#run(await (this.#connecting ??= this.#connect()), text, values);
      if (this.#cancelledWaits === cancelledBefore) return rows;
    } catch (error) {
      if (!(error instanceof postgres.PostgresError)) throw error;
      throw new SQL.PostgresError(error.message, { code: "ERR_POSTGRES_SERVER_ERROR", errno: error.code });
    }
    // A notice does not name its statement, so it counts for all that were pending.
    throw new UnreplicatedError("the wait for the synchronous standby was cancelled");
  }

  /** What is pending rejects. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#pool?.end({ timeout: 0 }).catch(() => {});
    this.#onClose();
  }

  /** In both forms `pg_stat_activity` shows the caller's text first. */
  async #run(sql: postgres.ReservedSql, text: string, values: readonly Parameter[]): Promise<Rows> {
    this.#requireOpen();
    if (values.length === 0) {
      const results = await sql.unsafe(`${text}\n;${warningsSql}`).values();
      return [...(results.at(-2) as Rows)];
    }
    const typed = values.map((value) =>
      value instanceof Uint8Array
        ? sql.typed(value, oids.bytea)
        : sql.typed(value === null ? null : String(value), oids.unknown),
    );
    const options = { prepare: this.#options.prepare, simple: false };
    // A batch runs a query with `values()` like any other, although its types do not say so.
    const statement = sql.unsafe(text, typed, options).values() as unknown as postgres.PendingQuery<[]>;
    const [, rows] = await sql.batch([sql.unsafe(warningsSql, [], options), statement]);
    return [...(rows as unknown as Rows)];
  }

  async #connect(): Promise<postgres.ReservedSql> {
    const { password } = this.#options;
    const normalized = saslPrepared(password);
    try {
      return await this.#logIn(password).catch((error: unknown) => {
        // SCRAM takes a normalized password, and the other methods take it as it is. The library never normalizes one.
        const isRefused = error instanceof postgres.PostgresError && error.code === wrongPassword;
        if (isRefused && normalized !== password) return this.#logIn(normalized);
        throw error;
      });
    } catch (error) {
      this.close();
      throw asError(error);
    }
  }

  /** The pool would replace a lost connection, but never a reserved one. */
  async #logIn(password: string): Promise<postgres.ReservedSql> {
    this.#requireOpen();
    const { host, port, username, database, tls, channelBinding, connectSeconds, settings } = this.#options;
    const inDirectory = `${host}/.s.PGSQL.${port}`;
    this.#pool?.end({ timeout: 0 }).catch(() => {});
    this.#pool = postgres({
      host: [host],
      port: [port],
      ...(host.startsWith("/") && { path: existsSync(inDirectory) ? inDirectory : host }),
      username,
      database,
      // For an empty string the library would look for another password.
      password: () => password,
      ssl: tls,
      channel_binding: channelBinding,
      connect_timeout: connectSeconds,
      connection: settings,
      max: 1,
      max_lifetime: null,
      fetch_types: false,
      types: { bigint: postgres.BigInt },
      // These would come from `PG*` variables otherwise, and Bun's client would connect in another way.
      sslnegotiation: "postgres",
      target_session_attrs: "any",
      onnotice: ({ routine }) => {
        if (routine === waitRoutine) this.#cancelledWaits += 1;
      },
      onclose: () => this.close(),
    });
    return await this.#pool.reserve();
  }

  #requireOpen(): void {
    if (this.#isClosed) throw new Error("the connection was closed");
  }
}

const mappedToNothing = /\u034F|[\u180B-\u180D]|[\uFE00-\uFE0F]|\u200D|[\u00AD\u1806\u200C\u2060\uFEFF]/gu;

/** The mappings of SASLprep (RFC 4013). PostgreSQL uses a password that SASLprep prohibits as it is. */
function saslPrepared(password: string): string {
  return password
    .replaceAll(/[\p{Zs}\u200B]/gu, " ")
    .replaceAll(mappedToNothing, "")
    .normalize("NFKC");
}
