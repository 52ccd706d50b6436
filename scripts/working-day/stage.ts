/**
 * Starts everything that a day needs: the ledger's old version, the model and the applications.
 *
 * @module
 */

import { copyFileSync } from "node:fs";
import type { LedgerClient } from "../../src/client/index.ts";
import { freePort } from "../../test/support/free-port.ts";
import { type PostgresServer, startPostgres } from "../../test/support/postgres-server.ts";
import { outputOf } from "../steps/run.ts";
import { Applications } from "./applications.ts";
import { Backups } from "./backups.ts";
import { Crowd } from "./crowd.ts";
import type { Journal } from "./journal.ts";
import { startModel } from "./model.ts";
import type { Options } from "./options.ts";
import { Outages } from "./outages.ts";
import { clientOf, Server } from "./servers.ts";
import { startOwned } from "./start-owned.ts";
import { prices } from "./truth.ts";

export interface Day extends Options {
  readonly from: string;
  readonly to: string;
  readonly folder: string;
}

export interface Store {
  readonly flags: readonly string[];
  readonly database?: { readonly postgres: PostgresServer; readonly url: string };
}

export interface Stage extends Day {
  readonly journal: Journal;
  /** Ends all processes. */
  readonly stack: AsyncDisposableStack;
  readonly durationMs: number;
  /** The length from which pauses, backups and erasures take their rates. */
  readonly paceMs: number;
  /** The age at which traces expire. */
  readonly traceAgeMs: number;
  readonly store: Store;
  readonly servers: readonly [Server, ...Server[]];
  readonly outages: Outages;
  readonly ledger: LedgerClient;
  readonly crowd: Crowd;
  readonly applications: Applications;
  readonly backups: Backups;
}

/** A cluster's events take about so long, however short the day is. */
const clusterEventsMs = 240_000;

/** A day of a few minutes shortens the people's pauses and the traces' age, so that as much happens in it. */
export async function setStage(day: Day, journal: Journal, stack: AsyncDisposableStack): Promise<Stage> {
  const { folder, seed, chats } = day;
  const durationMs = 60_000 * day.minutes;
  const paceMs = Math.max(durationMs, day.onCluster ? clusterEventsMs : 0);
  // A build during the day must not replace an executable.
  const [from, to] = [`${folder}/ledger-old`, `${folder}/ledger-new`];
  copyFileSync(day.from, from);
  copyFileSync(day.to, to);
  const store = day.onPostgres
    ? await newDatabase(await startDatabase(folder, from, stack), folder)
    : { flags: [] };
  const gossip = day.onCluster
    ? await Array.fromAsync({ length: 3 }, async () => `127.0.0.1:${await freePort()}`)
    : [];
  const serverAt = async (index: number): Promise<Server> => {
    const name = `server-${index + 1}`;
    const own = gossip[index];
    const storeFlags =
      own === undefined
        ? store.flags
        : ["--node-name", name, "--gossip", own, ...gossip.flatMap((seed) => ["--join", seed])];
    return stack.use(await Server.create({ name, folder, memoryMib: day.memoryMib, storeFlags, journal }));
  };
  const first = await serverAt(0);
  const further = day.onCluster ? [1, 2] : day.onPostgres ? [1] : [];
  const servers: Stage["servers"] = [first, ...(await Array.fromAsync(further, serverAt))];
  const ledgerUrls = servers.map(({ url }) => url);
  const outages = new Outages(day.onCluster ? ledgerUrls : []);
  await outages.during(async () => {
    for (const server of servers) await server.start({ executable: from, flags: [] });
  });
  const ledger = clientOf(servers);
  for (const [model, price] of Object.entries(prices)) await ledger.prices.set(model, price);
  const crowd = new Crowd({ seed, chats, pauseMs: Math.min(30_000, paceMs / 12), journal });
  const model = stack.adopt(startModel(crowd.chatsByWord, `${folder}/model.jsonl`), (server) =>
    server.stop(true),
  );
  const applications = stack.use(
    new Applications({ modelUrl: `${model.url.origin}/v1`, ledgerUrls, folder }),
  );
  await applications.start();
  const backups = stack.use(new Backups({ server: first, outages, folder, journal }));
  const traceAgeMs = Math.min(90_000, durationMs / 4);
  return {
    ...day,
    from,
    to,
    journal,
    stack,
    durationMs,
    paceMs,
    traceAgeMs,
    store,
    servers,
    outages,
    ledger,
    crowd,
    applications,
    backups,
  };
}

export async function newDatabase(postgres: PostgresServer, folder: string): Promise<Store> {
  const url = await postgres.newDatabase();
  return { flags: ["--store", url, "--key-file", `${folder}/ledger.key`], database: { postgres, url } };
}

/** The database is stopped, not disposed of, so that its files stay. */
async function startDatabase(
  folder: string,
  executable: string,
  stack: AsyncDisposableStack,
): Promise<PostgresServer> {
  await outputOf([executable, "keygen", "--key-file", `${folder}/ledger.key`]);
  return await startOwned(
    stack,
    () => startPostgres({ parent: folder }),
    (postgres) => postgres.stop("fast"),
  );
}
