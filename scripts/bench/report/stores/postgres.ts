import { SQL } from "bun";
import { startDatabase } from "../../peers/postgres.ts";
import { postgresExecution, postgresGreeting } from "../../peers/postgres-wire.ts";
import { manyCallers } from "../../rows/agents/load.ts";
import {
  contextId,
  idempotencyKey,
  readTemplates,
  saveMessages,
  type Wire,
} from "../../rows/agents/templates.ts";
import { type Bench, scratchFile } from "../../run/bench.ts";
import { loads } from "../data.ts";
import { liveContext, type LiveWriter, type Store } from "./store.ts";

const tuning = { shared_buffers: "1GB", max_wal_size: "4GB", max_connections: "300" };
const createTable = `CREATE TABLE entries (
  context text COLLATE "C" NOT NULL, sequence bigserial, idempotency_key text COLLATE "C" NOT NULL, key text NOT NULL, payload text NOT NULL,
  PRIMARY KEY (context, sequence), UNIQUE (context, idempotency_key))`;
const insert =
  "INSERT INTO entries (context, idempotency_key, key, payload) VALUES ($1, $2, $3, $4) ON CONFLICT (context, idempotency_key) DO NOTHING";
const selectNewest = `SELECT sequence, key, payload FROM entries WHERE context = $1 ORDER BY sequence DESC LIMIT ${loads.newestEntries}`;
/** A partial index, so that the appends of the load, which have other keys, do not pay for it. */
const createKeyIndex = `CREATE INDEX ON entries (context, sequence) WHERE key = '${loads.readKey}'`;
const selectNewestOfKey = `SELECT sequence, key, payload FROM entries WHERE context = $1 AND key = '${loads.readKey}' ORDER BY sequence DESC LIMIT ${loads.newestOfKey}`;
const insertAndNotify = `WITH stored AS (${insert} RETURNING payload) SELECT pg_notify('live', payload) FROM stored`;

/** `fill` gets the address of the database when its table `entries` exists. */
export async function startPostgresStore(
  bench: Bench,
  fill?: (url: string) => Promise<void>,
): Promise<Store> {
  await using stack = new AsyncDisposableStack();
  const { server, url } = stack.use(await startDatabase(bench, undefined, tuning));
  await server.sql(createTable, url);
  await server.sql(createKeyIndex, url);
  await fill?.(url);
  const ask = async (query: string): Promise<number> => Number((await server.sql(query, url))[0]?.[0]);
  const wire = async (statement: string): Promise<Wire> => ({
    transport: "postgres",
    greetingFile: await scratchFile(bench, postgresGreeting(url, statement)),
  });
  const started = stack.move();
  return {
    pid: server.pid,
    port: server.port,
    settings: `\`fsync\` and \`synchronous_commit\` on, ${tuning.shared_buffers} of shared buffers. A prepared \`INSERT\` into one table with a unique idempotency key, over the fastest of 8, 32 and 128 connections.`,
    // A connection commits one transaction at a time, so only several connections share a sync.
    concurrencies: [{ connections: 32, streams: 4 }, { connections: 128, streams: 1 }, manyCallers],
    appends: async (messages) =>
      await saveMessages(bench, await wire(insert), messages, ({ key, payload }) =>
        postgresExecution([contextId, idempotencyKey, key, payload]),
      ),
    settle: async () => void (await server.sql("ANALYZE entries", url)),
    storedEntries: () => ask("SELECT count(*) FROM entries"),
    diskBytes: () => ask("SELECT pg_total_relation_size('entries')"),
    newestReads: async () =>
      await readTemplates(bench, await wire(selectNewest), postgresExecution([contextId])),
    keyReads: async () =>
      await readTemplates(bench, await wire(selectNewestOfKey), postgresExecution([contextId])),
    follow: (onEntry) => follow(url, onEntry),
    [Symbol.asyncDispose]: async () => await started.disposeAsync(),
  };
}

async function follow(url: string, onEntry: () => void): Promise<LiveWriter> {
  const client = new SQL(url, { max: 1 });
  await client.listen("live", onEntry);
  return {
    append: async (payload) =>
      await client.unsafe<unknown>(insertAndNotify, [liveContext, crypto.randomUUID(), "message", payload]),
    [Symbol.asyncDispose]: async () => await client.close(),
  };
}
