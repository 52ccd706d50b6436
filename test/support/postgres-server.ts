/**
 * A real PostgreSQL server for tests and benchmarks: on loopback, in a folder of its own, with fsync on, and never as root.
 *
 * @module
 */

import { SQL } from "bun";
import { appendFileSync, chownSync, existsSync, readdirSync, realpathSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { freePort } from "./free-port.ts";
import { copyOrInitialize } from "./postgres-template.ts";
import { until } from "./until.ts";

/** The folder of the programs: that of `initdb` on the PATH, or Debian's newest. Undefined if there is none. */
export const postgresPrograms: string | undefined = findPrograms();
export const lacksPostgres: boolean = postgresPrograms === undefined;

const nobody = 65_534;
const isRoot = process.getuid?.() === 0;

export interface PostgresServerOptions {
  /** Lines of postgresql.conf. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Where its folder is made; among the temporary files unless given. */
  readonly parent?: string;
  /** Makes it a streaming standby of the server at this port. */
  readonly standbyOf?: number;
  /** A free one unless given. */
  readonly port?: number;
}

export interface PostgresServer extends AsyncDisposable {
  readonly port: number;
  /** Its data directory, where its socket is too. */
  readonly data: string;
  /** Of the process that runs now. */
  readonly pid: number;
  /** Creates an empty database, and returns its address. */
  newDatabase(): Promise<string>;
  /** Runs statements as the superuser, in the database of `url` if one is given. */
  sql(text: string, url?: string): Promise<unknown[][]>;
  /** Changes a setting that needs no restart, and waits until it holds. */
  set(name: string, value: string): Promise<void>;
  /** `immediate` is a crash: the next start replays the log. */
  stop(mode?: "fast" | "immediate"): Promise<void>;
  start(): Promise<void>;
  promote(): Promise<void>;
  /** Stops it, runs `pg_upgrade` to the same version, and starts it. */
  upgrade(): Promise<void>;
}

export async function startPostgres({
  settings = {},
  standbyOf,
  parent,
  port: givenPort,
}: PostgresServerOptions = {}): Promise<PostgresServer> {
  const directory = temporaryDirectory(parent);
  giveToPostgres(directory.path);
  const data = join(directory.path, "data");
  const log = Bun.file(join(directory.path, "log"));
  const spawn = (program: string, ...args: string[]): Bun.Subprocess =>
    Bun.spawn([join(postgresPrograms ?? "", program), "-D", data, ...args], {
      ...{ cwd: directory.path, env: { LC_ALL: "C" }, stdio: ["ignore", "ignore", log] },
      ...(isRoot ? { uid: nobody, gid: nobody } : {}),
    });
  const makeData = async (program: string, ...args: string[]): Promise<void> => {
    if ((await spawn(program, ...args).exited) !== 0)
      throw new Error(`PostgreSQL has no data directory:\n${await log.text()}`);
  };
  const initialize = (): Promise<void> =>
    makeData("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-sync");
  if (standbyOf === undefined)
    await copyOrInitialize(join(postgresPrograms ?? "", "initdb"), data, initialize);
  else await makeData("pg_basebackup", "-d", urlOf(standbyOf, "postgres"), "-R", "-c", "fast", "--no-sync");
  const port = givenPort ?? (await freePort());
  const all = {
    port,
    listen_addresses: "127.0.0.1",
    unix_socket_directories: data,
    fsync: "on",
    ...settings,
  };
  const lines = Object.entries(all).map(([name, value]) => `${name} = '${value}'\n`);
  appendFileSync(join(data, "postgresql.conf"), lines.join(""));
  let child: Bun.Subprocess;
  let databases = 0;
  const server: PostgresServer = {
    ...{ port, data },
    get pid() {
      return child.pid;
    },
    async newDatabase() {
      const name = `ledger_${port}_${++databases}`;
      await server.sql(`CREATE DATABASE ${name}`);
      return urlOf(port, name);
    },
    async sql(text, url) {
      const database = /\/(\w+)(?:\?|$)/.exec(url ?? "")?.[1] ?? "postgres";
      await using client = new SQL(urlOf(port, database), { max: 1, database });
      return [...(await client.unsafe<unknown[][]>(text).values())];
    },
    async set(name, value) {
      await server.sql(`ALTER SYSTEM SET ${name} = '${value}'`);
      await server.sql("SELECT pg_reload_conf()");
      await until(`${name} is ${value}`, async () => (await server.sql(`SHOW ${name}`))[0]?.[0] === value);
    },
    async stop(mode = "immediate") {
      child.kill(mode === "fast" ? "SIGINT" : "SIGQUIT");
      await child.exited;
    },
    async start() {
      child = spawn("postgres");
      await until(
        "PostgreSQL answers",
        async () => child.exitCode !== null || (await server.sql("SELECT 1")),
      );
      if (child.exitCode !== null) throw new Error(`PostgreSQL has ended:\n${await log.text()}`);
    },
    async promote() {
      await server.sql("SELECT pg_promote()");
    },
    async upgrade() {
      await server.stop("fast");
      const [old, programs] = [join(directory.path, "old"), postgresPrograms ?? ""];
      renameSync(data, old);
      await initialize();
      await makeData("pg_upgrade", "-d", old, "-b", programs, "-B", programs, "-U", "postgres", "--link");
      appendFileSync(join(data, "postgresql.conf"), lines.join(""));
      await server.start();
    },
    async [Symbol.asyncDispose]() {
      await server.stop();
      directory[Symbol.dispose]();
    },
  };
  await server.start();
  return server;
}

/** Lets the user that servers run as own a file. */
export function giveToPostgres(path: string): void {
  if (isRoot) chownSync(path, nobody, nobody);
}

function urlOf(port: number, database: string): string {
  return `postgres://postgres@127.0.0.1:${port}/${database}`;
}

function findPrograms(): string | undefined {
  const onPath = Bun.which("initdb");
  if (onPath !== null) return dirname(realpathSync(onPath));
  const debian = "/usr/lib/postgresql";
  const versions = existsSync(debian) ? readdirSync(debian).sort((a, b) => Number(b) - Number(a)) : [];
  return versions
    .map((version) => join(debian, version, "bin"))
    .find((bin) => existsSync(join(bin, "initdb")));
}
