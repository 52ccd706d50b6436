/**
 * Ledgers in a file or in PostgreSQL that are filled once. Each measurement erases in a copy.
 *
 * @module
 */

import { join } from "node:path";
import { createLedgerClient, type LedgerClient } from "../../../../src/client/index.ts";
import { totalCpuMs } from "../../measure/quiet.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { startDatabase } from "../../peers/postgres.ts";
import { type Bench, scratchDirectory } from "../../run/bench.ts";
import { runChild } from "../../run/child.ts";
import { catchUp } from "../catalog/filled-month.ts";

export type Engine = "file" | "postgres";

export const engineTexts: Readonly<Record<Engine, string>> = {
  file: "on the file",
  postgres: "on PostgreSQL",
};

export interface KeptLedger {
  /** Its `server` has filled the ledger. */
  readonly bench: Bench;
  readonly engine: Engine;
  readonly folder: string;
  /** The name of its database in PostgreSQL. */
  readonly database?: string | undefined;
}

export interface Served {
  readonly ledger: Ledger;
  readonly client: LedgerClient;
  /** Returns the CPU time of the server and its database, for any purpose, while `work` runs. */
  readonly cpuMsOf: (work: () => Promise<unknown>) => Promise<number>;
}

/** The scrub's time would be charged to the erasures. */
const serverFlags = ["--scrub-rate", "0"];
const callMsMax = 600_000;

/** Fills a ledger, unless `--catalog-data` has it from an earlier run. */
export async function keptLedger(
  bench: Bench,
  engine: Engine,
  name: string,
  fill: (ledger: Ledger) => Promise<void>,
): Promise<KeptLedger> {
  const folder = join(bench.catalog.dataFolder ?? bench.scratch, `forget-${name}-${engine}`);
  const note = Bun.file(`${folder}.json`);
  if (await note.exists())
    return { ...((await note.json()) as Pick<KeptLedger, "database">), bench, engine, folder };
  await runChild(["rm", "-rf", folder]);
  await runChild(["mkdir", "-p", folder]);
  await using postgres = engine === "postgres" ? await startDatabase(bench) : undefined;
  if (postgres !== undefined) await runChild([...bench.server, "keygen", "--key-file", `${folder}/key`]);
  {
    await using ledger = await startIn(bench, folder, folder, postgres?.url, []);
    await fill(ledger);
    await catchUp(ledger);
  }
  if (postgres !== undefined) {
    await postgres.server.sql("VACUUM ANALYZE", postgres.url);
    await postgres.server.stop("fast");
    await runChild(["cp", "-a", postgres.server.data, `${folder}/postgres`]);
    // It has the port and the socket of one run.
    await runChild(["rm", `${folder}/postgres/postgresql.conf`]);
  }
  const database = postgres && new URL(postgres.url).pathname;
  await note.write(JSON.stringify({ database }));
  return { bench, engine, folder, database };
}

/** Resolves when the server is idle. It ends with `stack`. */
export async function serveCopy(
  { bench, folder, database }: KeptLedger,
  stack: AsyncDisposableStack,
  flags: readonly string[] = [],
): Promise<Served> {
  const copy = stack.use(await scratchDirectory(bench, "forget")).path;
  const pids: number[] = [];
  let store: string | undefined;
  if (database === undefined) await runChild(["cp", "-a", `${folder}/data`, copy]);
  else {
    const { server, url } = stack.use(await startDatabase(bench));
    await server.stop("fast");
    await runChild(["find", server.data, "-mindepth", "1", "!", "-name", "postgresql.conf", "-delete"]);
    await runChild(["cp", "-a", `${folder}/postgres/.`, server.data]);
    await server.start();
    store = url.replace(new URL(url).pathname, database);
    pids.push(server.pid);
  }
  const ledger = stack.use(await startIn(bench, copy, folder, store, flags));
  pids.push(ledger.pid);
  await catchUp(ledger);
  return {
    ledger,
    client: createLedgerClient({ url: ledger.url, timeoutMs: callMsMax }),
    async cpuMsOf(work) {
      const beforeMs = await totalCpuMs(pids);
      await work();
      return (await totalCpuMs(pids)) - beforeMs;
    },
  };
}

function startIn(
  bench: Bench,
  folder: string,
  keyFolder: string,
  store: string | undefined,
  flags: readonly string[],
): Promise<Ledger> {
  const storeFlags = store === undefined ? [] : ["--store", store, "--key-file", `${keyFolder}/key`];
  return startDefaultLedger(bench, `${folder}/data`, [...serverFlags, ...storeFlags, ...flags]);
}
