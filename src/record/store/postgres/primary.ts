/**
 * Finds the host that takes writes, and tells what it promises.
 *
 * @module
 */

import { asError, errorCode } from "../../../core/errors.ts";
import type { OtherWriters } from "../../ledger/store-port.ts";
import type { Backends } from "./backends.ts";
import { Connection, type Query, sqlState } from "./connection.ts";
import type { Endpoint } from "./endpoints.ts";

export interface Promises {
  /** Differs between any two servers, and after a restart. */
  readonly startedAt: string;
  readonly durability: OtherWriters["durability"];
}

export interface Primary extends Promises {
  readonly endpoint: Endpoint;
  /** The system identifier, which standbys share with their primary, and which `pg_upgrade` changes. Empty if the server does not tell. */
  readonly system: string;
  /** Grows with each promotion within one system; 0 if the server does not tell. */
  readonly timeline: number;
  /** How many statements of this process it had been busy with for a second or more when it was asked. */
  readonly slowStatements: number;
}

const versionMin = 14;
/** How long a host that has answered waits for the others, one of which may have been promoted after it. */
const othersMs = 300;

const settings = [
  ...["server_version_num", "fsync", "synchronous_commit", "synchronous_standby_names"],
  ...["transaction_read_only", "transaction_isolation", "bytea_output", "session_replication_role"],
];
const promisesSql = `SELECT pg_is_in_recovery(), extract(epoch FROM pg_postmaster_start_time())::text,
  ${settings.map((name) => `current_setting('${name}')`).join(", ")}`;

/** The client reads bytes in no other text form, and the connection that listens is always idle. */
const sessionSettings = { bytea_output: "hex", idle_session_timeout: "0" };
const otherSettingsSql = `SELECT 1 WHERE ${Object.entries(sessionSettings)
  .map(([name, value]) => `current_setting('${name}', true) <> '${value}'`)
  .join(" OR ")}`;

const forRole = "for the server, or with ALTER ROLE for the ledger's role";
const escapedBytes = `it has bytea_output=escape, and the connection cannot choose otherwise; set bytea_output=hex ${forRole}`;

/** Returns what a server promises, or why the ledger cannot be kept there. */
export async function promisesOf(
  query: Query,
  { hasDurableStorage }: Pick<Endpoint, "hasDurableStorage">,
): Promise<Promises | string> {
  const [row] = await query<[boolean, ...string[]]>(promisesSql);
  const [isStandby, startedAt = "", version, fsync, commit = "", standbys = "", ...ofSession] = row ?? [];
  const [readOnly, isolation, byteaOutput, replicationRole] = ofSession;
  const major = Math.floor(Number(version) / 10_000);
  const loses = "so that a crash loses entries that were acknowledged";
  if (isStandby === true) return "it is a standby; the address must name the primary too";
  if (major < versionMin) return `it is PostgreSQL ${major}; use ${versionMin} or later`;
  if (fsync === "off" && !hasDurableStorage)
    return `it has fsync=off, ${loses}; set fsync=on, or add durable_storage=true to the address if its storage keeps each commit without fsync, as Neon's does`;
  if (commit === "off") return `it has synchronous_commit=off, ${loses}; set it to on ${forRole}`;
  if (readOnly === "on") return `it is read-only; set default_transaction_read_only=off ${forRole}`;
  if (isolation !== "read committed")
    return `its transactions are ${isolation}; set default_transaction_isolation='read committed' ${forRole}`;
  if (byteaOutput !== "hex") return escapedBytes;
  if (replicationRole === "replica")
    return `it has session_replication_role=replica, so that triggers do not fire and erasures are missed; set it to origin ${forRole}`;
  return { startedAt, durability: durabilityOf(commit, standbys) };
}

export async function readDurability(query: Query): Promise<Promises["durability"]> {
  const [[commit = "", standbys = ""] = []] = await query<string[]>(
    "SELECT current_setting('synchronous_commit'), current_setting('synchronous_standby_names')",
  );
  return durabilityOf(commit, standbys);
}

/** Reads [synchronous_standby_names](https://www.postgresql.org/docs/current/runtime-config-replication.html). */
export function durabilityOf(commit: string, standbys: string): Promises["durability"] {
  const list = standbys.replaceAll(/"[^"]*"/g, "name").trim();
  if (list === "") return { copies: 1, holders: 1 };
  const awaited = Number(/^(?:(?:first|any)\s+)?(\d+)\s*\(/i.exec(list)?.[1] ?? 1);
  const isFlushed = commit === "on" || commit === "remote_apply";
  return { copies: 1 + (isFlushed ? awaited : 0), holders: 1 + Math.max(awaited, list.split(",").length) };
}

/** Why a host will not do. */
interface Unusable {
  readonly why: string;
  /** True if the host does not answer, or is starting or stopping. */
  readonly isUnreachable?: boolean;
}

type Answer = Primary | Unusable;

/** Asks all hosts at once. One that does not answer delays nobody: its answer is taken by a later look. */
export class PrimaryFinder {
  readonly #endpoints: readonly Endpoint[];
  readonly #backends: Backends;
  readonly #asked = new Map<Endpoint, Promise<void>>();
  readonly #answers = new Map<Endpoint, Answer>();
  #hasFound = false;
  /** The highest that was seen in each system. */
  readonly #timelines = new Map<string, number>();
  #system: string | undefined;

  constructor(endpoints: readonly Endpoint[], backends: Backends) {
    this.#endpoints = endpoints;
    this.#backends = backends;
  }

  /** Why no host will do; undefined as long as one has never answered. */
  get why(): string | undefined {
    const said = this.#endpoints.flatMap((endpoint) => {
      const answer = this.#answers.get(endpoint);
      return answer !== undefined && "why" in answer ? [`${endpoint.name}: ${answer.why}`] : [];
    });
    return said.length === this.#endpoints.length ? said.join(". ") : undefined;
  }

  /** True if the last look has found no primary, and a host that could not be reached may yet become one. */
  get lacksHost(): boolean {
    return (
      !this.#hasFound && this.#answers.values().some((answer) => "why" in answer && answer.isUnreachable)
    );
  }

  /** Takes a primary that has turned out to hold the ledger. Its system goes before others from now on. */
  accept({ system }: Primary): void {
    this.#system = system;
  }

  /** Resolves soon, with the primary if there is one. */
  async look(): Promise<Primary | undefined> {
    for (const endpoint of this.#endpoints) {
      if (this.#asked.has(endpoint)) continue;
      const asking = ask(endpoint, this.#backends).then((answer) => {
        this.#answers.set(endpoint, answer);
        this.#asked.delete(endpoint);
      });
      this.#asked.set(endpoint, asking);
    }
    await Promise.race([Promise.all(this.#asked.values()), Bun.sleep(othersMs)]);
    const found: Primary[] = [];
    for (const endpoint of this.#endpoints) {
      const answer = this.#answers.get(endpoint);
      if (answer === undefined || "why" in answer) continue;
      this.#answers.delete(endpoint);
      if (answer.timeline < (this.#timelines.get(answer.system) ?? 0))
        this.#answers.set(endpoint, { why: superseded });
      else found.push(answer);
    }
    found.sort((a, b) => b.timeline - a.timeline);
    const newest = found.find(({ system }) => system === this.#system) ?? found[0];
    if (newest !== undefined) this.#timelines.set(newest.system, newest.timeline);
    this.#hasFound = newest !== undefined;
    return newest;
  }
}

const superseded =
  "another host was promoted after it; if it is the right one all the same, start this server again";

/** What to do about errors, by their SQLSTATE. */
const remedies: Readonly<Record<string, string>> = {
  "28P01": "give the password by --store-password-file, PGPASSWORD or ~/.pgpass",
  "28000": "check the user, sslmode and the server's pg_hba.conf",
  "3D000": "create it with CREATE DATABASE",
  "53300": "each server needs 7 connections, and at times 9: raise max_connections, or the limit of the role",
  "42P05": "behind a pooler of transactions add prepare=false to the address",
  "26000": "behind a pooler of transactions add prepare=false to the address",
  "55P03": "another session uses the table, such as pg_dump; try again when it has ended",
  "57014": "raise statement_timeout for the ledger's role, or set it to 0",
  "42501": "let the role own the database, or the schema ledger",
};

/** Returns an error of the client in words, with what to do about it. */
export function failureText(error: unknown): string {
  const { message } = asError(error);
  const code = errorCode(error);
  if (code.endsWith("BYTEA_FORMAT")) return escapedBytes;
  const ofNetwork = isOfTls(error)
    ? "check sslmode, sslrootcert, sslcert, sslkey and channel_binding"
    : "check host and port, and that it runs";
  const state = sqlState(error);
  const remedy = state === undefined && code !== "" ? ofNetwork : remedies[state ?? ""];
  return remedy === undefined ? message : `${message}; ${remedy}`;
}

function isOfTls(error: unknown): boolean {
  return /TLS|CERT|SSL|VERIFY|BINDING|EPROTO/.test(errorCode(error));
}

function isUnreachable(error: unknown): boolean {
  const state = sqlState(error);
  // PgBouncer has one SQLSTATE for all of its errors.
  if (state === "08P01") return asError(error).message.includes("server login has been failing");
  if (state !== undefined) return state.startsWith("57P");
  return !isOfTls(error) && /CONNECTION|DNS|^E[A-Z]+$|^EAI_/.test(errorCode(error));
}

/** The `endpoint` of the answer is the way of connecting that the host has accepted. */
async function ask(endpoint: Endpoint, backends: Backends): Promise<Answer> {
  try {
    const [answer, needsSettings] = await askOnce(endpoint, backends);
    if (!needsSettings) return answer;
    // A pooler refuses them, and then the first answer holds.
    return await askOnce(endpoint.with({ settings: sessionSettings }), backends).then(
      ([second]) => second,
      () => answer,
    );
  } catch (error) {
    const why = failureText(error);
    const isRefused = isOfTls(error) || sqlState(error) === "28000";
    if (!isRefused || !endpoint.mayOmitTls) return { why, isUnreachable: isUnreachable(error) };
    const plain = await ask(endpoint.with({ omitsTls: true }), backends);
    return "why" in plain && plain.why !== why
      ? { ...plain, why: `${why}. Without TLS: ${plain.why}` }
      : plain;
  }
}

/** Rejects with the error of the client. */
async function askOnce(
  endpoint: Endpoint,
  backends: Backends,
): Promise<[answer: Answer, needsSettings: boolean]> {
  let connection: Connection | undefined;
  const late = setTimeout(() => connection?.close(), endpoint.connectMs + 1000);
  try {
    connection = new Connection(endpoint);
    const promises = await promisesOf(connection.query, endpoint);
    const needsSettings = (await connection.query(otherSettingsSql)).length > 0;
    if (typeof promises === "string") return [{ why: promises }, needsSettings];
    const system = (await textIfKnown(connection.query, systemSql)) ?? "";
    const timeline = Number.parseInt((await textIfKnown(connection.query, timelineSql)) ?? "0", 16);
    const slowStatements = await backends.countSlow(connection.query);
    return [{ ...promises, endpoint, system, timeline, slowStatements }, needsSettings];
  } finally {
    clearTimeout(late);
    connection?.close();
  }
}

const systemSql = "SELECT system_identifier::text FROM pg_control_system()";
const timelineSql = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)";

async function textIfKnown(query: Query, sql: string): Promise<string | undefined> {
  try {
    return (await query<[string]>(sql))[0]?.[0];
  } catch (error) {
    // Servers with a storage of their own may have no such files: not supported, not defined, not allowed.
    if (/^(?:0A|42|55)/.test(sqlState(error) ?? "")) return undefined;
    throw error;
  }
}
