import { chmod } from "node:fs/promises";
import { join } from "node:path";
import {
  type PostgresServer,
  postgresPrograms,
  startPostgres,
} from "../../../test/support/postgres-server.ts";
import { type Bench, scratchFile } from "../run/bench.ts";
import { adoptChild, runChild } from "../run/child.ts";
import { payload } from "../run/requests.ts";
import { signalProcessTree } from "../run/suspension.ts";
import { type Ledger, startLedger } from "./ledger.ts";

export interface Database extends AsyncDisposable {
  readonly server: PostgresServer;
  readonly url: string;
}

export function postgresProgram(name: string): string {
  return join(postgresPrograms ?? "", name);
}

/**
 * Starts PostgreSQL in the scratch directory: with an empty database, or as a standby of `primary`.
 * All but the given `settings` have their defaults.
 */
export async function startDatabase(
  { scratch }: Bench,
  primary?: Database,
  settings: Readonly<Record<string, string>> = {},
): Promise<Database> {
  // It may run as another user.
  await chmod(scratch, 0o711);
  await using stack = new AsyncDisposableStack();
  const options = primary === undefined ? {} : { standbyOf: primary.server.port };
  const server = stack.use(await startPostgres({ ...options, settings, parent: scratch }));
  stack.use(
    adoptChild(async () => {
      // A suspended server would never stop.
      signalProcessTree(server.pid, "SIGCONT");
      await server.stop();
    }),
  );
  // The address of a standby names both hosts.
  const url = primary?.url.replace(/:\d+/, `$&,127.0.0.1:${server.port}`) ?? (await server.newDatabase());
  const started = stack.move();
  return { server, url, [Symbol.asyncDispose]: async () => await started.disposeAsync() };
}

/** The size of all tables with their indexes, without the write-ahead log. */
export async function tableBytes({ server, url }: Database): Promise<number> {
  const query = "SELECT coalesce(sum(pg_total_relation_size(relid)), 0) FROM pg_stat_user_tables";
  return Number((await server.sql(query, url))[0]?.[0]);
}

/** Starts one more of our servers on a database. */
export async function startLedgerOn(bench: Bench, database: Database): Promise<Ledger> {
  return await startLedger(bench, undefined, await storeFlags(bench, database));
}

/** Returns the flags of `serve` for a database. */
export async function storeFlags(bench: Bench, { url }: Database): Promise<string[]> {
  const keyFile = join(bench.scratch, "postgres.key");
  if (!(await Bun.file(keyFile).exists())) await runChild([...bench.server, "keygen", "--key-file", keyFile]);
  return ["--store", url, "--key-file", keyFile];
}

/** Transactions a second of pgbench, each a prepared insert of one payload into a table with a primary key. */
export async function insertRate(bench: Bench, { server, url }: Database, clients: number): Promise<number> {
  await server.sql(
    "CREATE TABLE IF NOT EXISTS plain (id bigserial PRIMARY KEY, payload bytea NOT NULL)",
    url,
  );
  const script = await scratchFile(bench, `INSERT INTO plain (payload) VALUES ('\\x${payload().toHex()}')`);
  const report = await runChild([
    ...[postgresProgram("pgbench"), "--no-vacuum", "--protocol=prepared", `--file=${script}`],
    ...[`--client=${clients}`, `--time=${Math.ceil(bench.seconds)}`, url],
  ]);
  return parseTransactionRate(report);
}

export function parseTransactionRate(report: string): number {
  const rate = Number(/^tps = ([\d.]+)/m.exec(report)?.[1]);
  if (!(rate > 0)) throw new Error(`pgbench has reported no rate: ${report}`);
  return rate;
}
