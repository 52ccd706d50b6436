import { type PostgresServer, startPostgres } from "../support/postgres-server.ts";
import { until } from "../support/until.ts";

/** A primary and its asynchronous standby. */
export interface Pair extends AsyncDisposable {
  readonly primary: PostgresServer;
  readonly standby: PostgresServer;
  /** Names both hosts. */
  readonly url: string;
}

export async function startPair(): Promise<Pair> {
  await using stack = new AsyncDisposableStack();
  const primary = stack.use(await startPostgres());
  const database = await primary.newDatabase();
  const standby = stack.use(await startPostgres({ standbyOf: primary.port }));
  const held = stack.move();
  const url = database.replace("@", `@127.0.0.1:${standby.port},`);
  return { primary, standby, url, [Symbol.asyncDispose]: () => held.disposeAsync() };
}

export async function untilReplicated({
  primary,
  standby,
}: Pick<Pair, "primary" | "standby">): Promise<void> {
  // A commit that waits for the disk takes the earlier ones along.
  await primary.sql("CREATE TABLE flushed (); DROP TABLE flushed");
  const [[written] = []] = await primary.sql("SELECT pg_current_wal_flush_lsn()::text");
  const hasAllSql = `SELECT 1 WHERE pg_last_wal_replay_lsn() >= '${String(written)}'`;
  await until("the standby has all", async () => (await standby.sql(hasAllSql)).length > 0);
}
