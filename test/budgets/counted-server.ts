import { setSystemTime } from "bun:test";
import { readFileSync, truncateSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { type PostgresServer, startPostgres } from "../support/postgres-server.ts";
import { startServerProcess } from "../support/server-process.ts";
import { type Counter, Work } from "./work.ts";

export type Engine = "file" | "postgres";

/** A server in a process of its own, with the probe in each thread. */
export interface CountedServer extends AsyncDisposable {
  readonly url: string;
  /** Lets virtual time pass. `Date` of the test's process follows it. */
  advance(ms: number): Promise<void>;
  /** Returns the work of all threads during `action`. */
  workDuring(action: () => Promise<void>): Promise<Work>;
}

/** The pools have the same sizes on every machine. The scrub's work follows from the clock, and not from any call. */
const flags = ["--memory-mib", "4096", "--scrub-rate", "0"];
/** A start from source takes many times as long as that of the executable. */
const startMsMax = 180_000;

export async function startCountedServer(engine: Engine): Promise<CountedServer> {
  await using stack = new AsyncDisposableStack();
  const eventsFile = `${stack.use(temporaryDirectory()).path}/events`;
  // An automatic ANALYZE would count as a commit.
  const postgres =
    engine === "postgres" ? stack.use(await startPostgres({ settings: { autovacuum: "off" } })) : undefined;
  const server = stack.use(
    await startServerProcess({
      executable: process.execPath,
      startMsMax,
      runtimeArgs: ["--preload", `${import.meta.dir}/probe/preload.ts`, `${projectRoot}/src/main.ts`],
      // The probe cannot see an `import()` that waits for another thread, and would let time pass.
      env: { PROBE_EVENTS: eventsFile, BUN_FEATURE_FLAG_DISABLE_ASYNC_TRANSPILER: "1" },
      flags: postgres === undefined ? flags : [...flags, "--store", await newStore(postgres)],
    }),
  );
  stack.defer(() => void setSystemTime());

  async function advance(ms: number): Promise<void> {
    const response = await fetch(`${server.url}/probe/advance?ms=${ms}`).catch((cause: unknown) => {
      throw new Error(`The server does not answer:\n${server.stderr()}`, { cause });
    });
    setSystemTime((await response.json()) as number);
  }

  async function workDuring(action: () => Promise<void>): Promise<Work> {
    const work = new Work();
    const firstId = postgres === undefined ? 0 : await nextTransactionId(postgres);
    truncateSync(eventsFile);
    await action();
    for (const [, counter, label = ""] of readFileSync(eventsFile, "utf8").matchAll(/^(\w+)\t(.*)$/gm))
      work.add(counter as Counter, label, 1);
    if (postgres !== undefined)
      work.add("commits", "transaction ids", (await nextTransactionId(postgres)) - firstId);
    return work;
  }

  await advance(0);
  const resources = stack.move();
  return { url: server.url, advance, workDuring, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}

/** The timeout runs in real time, and also while the server is busy loading its source. */
async function newStore(postgres: PostgresServer): Promise<string> {
  return `${await postgres.newDatabase()}?connect_timeout=60`;
}

/** Only transactions that write get an id. */
async function nextTransactionId(postgres: PostgresServer): Promise<number> {
  const [row] = await postgres.sql("SELECT pg_snapshot_xmax(pg_current_snapshot())::text");
  return Number(row?.[0]);
}
