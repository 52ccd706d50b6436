/**
 * The entry of the executable: the only reader of the process.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { isatty } from "node:tty";
import { buildInfo } from "./cli/build-info.ts";
import { ownCommand, processIo } from "./cli/cli-io.ts";
import { runCli } from "./cli/cli.ts";
import { readSettingsFile } from "./cli/options.ts";
import type { Tools } from "./cli/tools.ts";
import { ConfigError, formatHostPort, portFlag, type Resolved, type ServerConfig } from "./system/config.ts";
import { asError } from "./core/errors.ts";
import type { Hasher } from "./core/hasher.ts";
import type { Log } from "./core/log.ts";
import { memoryBytesMin } from "./core/memory-shares.ts";
import { withoutPassword } from "./core/postgres-url.ts";
import type { DemoOptions } from "./server/demo/demo.ts";
import type { OpenStore } from "./record/ledger/store-port.ts";
import type { LocalMemory } from "./api/mcp/local-memory.ts";
import { NoticeBoard } from "./server/notice-board.ts";
import type { Server, ServerOptions } from "./server/server.ts";
import { dataPaths } from "./record/store/data-directory.ts";
import type { Postgres, PostgresOptions } from "./record/store/postgres/postgres-store.ts";
import { openSqliteStore } from "./record/store/sqlite-store.ts";
import type { Within } from "./system/supervisor/spec.ts";
import { keepWithinMemory } from "./system/keep-within-memory.ts";
import { endWithLauncher } from "./system/launcher.ts";
import { type BufferedAuditLog, createAuditLog, createLog, lineOutput, logStyle } from "./system/log.ts";
import { keepDataOutOfGit } from "./system/make-data-directory.ts";
import { isMemoryDirectory, memoryDirectory } from "./system/memory-directory.ts";
import { findMemoryLimit, type MemoryLimit } from "./system/memory-limit.ts";
import { lackingRuntimeSettings } from "./system/runtime-settings.ts";
import { UncaughtErrors } from "./system/uncaught-errors.ts";

const workerUrl = new URL("./server/store-writer.ts", import.meta.url);
/** How long a stopped server waits for the reader of its log. Docker kills it 2 s after the longest stop. */
const lastLinesMs = 1000;

// Whatever this process or SQLite creates is its owner's alone.
process.umask(0o077);
endWithLauncher(process.env);
// A full pipe on stderr that nobody reads would keep the event loop alive for ever: the process ends by itself.
process.exit(await runCli(process.argv.slice(2), processIo(process), tools()));

/** What commands use of the rest of the program. Loaded when it is used: most commands need none of it. */
function tools(): Tools {
  const loadHasher = async (): Promise<Hasher> => await (await import("./hash/load-hasher.ts")).loadHasher();
  const storeAccess: Tools["storeAccess"] = (passwordFile) => ({ workerUrl, env: process.env, passwordFile });
  return {
    serve,
    demo,
    localMemory,
    loadHasher,
    async *verifyData(directory) {
      const { verifyData } = await import("./record/damage/verify-data.ts");
      yield* verifyData(directory, await loadHasher());
    },
    async *verifyDatabase(url, passwordFile) {
      const { verifyStore } = await import("./record/damage/verify-data.ts");
      await using store = await (await postgresAt(url, passwordFile, { mayCreate: false })).open();
      yield* verifyStore(store, await loadHasher());
    },
    storeAccess,
    async copy(request) {
      const { copyLedger } = await import("./record/copy/copy-ledger.ts");
      return await copyLedger(request, storeAccess(request.passwordFile), await loadHasher());
    },
    async changeKeys(config, change) {
      const { changeKeys } = await import("./server/node-key-tools.ts");
      const postgres = await postgresOf(config, { mayCreate: change === "make" });
      return await changeKeys({ ...config, postgres }, change, await loadHasher());
    },
    async storedKeys(config, contextId) {
      const { storedKeys } = await import("./server/node-key-tools.ts");
      return await storedKeys(config, contextId, await loadHasher());
    },
    newToken: async () => (await import("./record/access/token-text.ts")).newToken(),
  };
}

type PostgresUse = Omit<PostgresOptions, "address">;

async function postgresAt(
  url: string,
  passwordFile: string | undefined,
  use: PostgresUse,
): Promise<Postgres> {
  const { Postgres } = await import("./record/store/postgres/postgres-store.ts");
  return new Postgres({ ...use, address: { url, passwordFile, env: process.env } });
}

async function postgresOf(
  { store, storePasswordFile }: ServerConfig,
  use: PostgresUse,
): Promise<Postgres | undefined> {
  return store === undefined ? undefined : await postgresAt(store, storePasswordFile, use);
}

/** Runs a server until a signal or a part that keeps failing ends it. */
async function serve({ config, settings, warnings, settingsPath }: Resolved<"server">): Promise<number> {
  const memory = findMemoryLimit(config.memoryMib);
  const lacking = lackingRuntimeSettings({ env: process.env, memoryBytes: memory.bytes, settingsPath });
  if (Bun.isStandaloneExecutable && lacking !== undefined)
    (await import("./system/restart.ts")).restartWith(lacking, process.argv.slice(2).length);
  const log = createProcessLog(config);
  for (const warning of warnings) log.warn(warning);
  if (memory.bytes < memoryBytesMin)
    log.warn(
      "the memory limit is below the minimum of 256 MB, so large calls may be refused or kill the server",
      {
        limit: memoryText(memory),
      },
    );
  const within = endOnMistakes(log);
  const hangUps = hasTerminal() ? undefined : listenForHangUps(log);
  const isNew = config.store === undefined && !existsSync(dataPaths(config.data).ledger);
  // The wait for a database has no end of its own, and a container's first process ignores signals that it does not handle.
  const signalledEarly = config.store === undefined ? undefined : stopSignal(hangUps);
  let server: Server;
  try {
    const starting = start({ config, log, within });
    const first = await Promise.race([starting, signalledEarly ?? starting]);
    if (typeof first === "string") {
      log.info("stopped before the start had ended", { signal: first });
      return 0;
    }
    server = first;
  } catch (error) {
    const why = (await import("./server/start-failure.ts")).startFailure(error);
    if (why === undefined) throw error;
    log.error(`cannot start: ${why}`);
    return 1;
  }
  hangUps?.answer(() => server.reload());
  const hasPortFlag = settings.some(({ source }) => source === portFlag.flag);
  // A program may send a signal as soon as it has read the announcement.
  const signalled = signalledEarly ?? stopSignal(hangUps);
  await announce(config, server, { isNew, hasPortFlag, memory });
  try {
    return await ended(server, log, signalled, hangUps);
  } finally {
    // The exit discards the lines that their reader has not taken yet.
    if (config.logReads) await Promise.race([log.audit.flushed(), Bun.sleep(lastLinesMs)]);
  }
}

async function demo(options: DemoOptions): Promise<void> {
  const stopping = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const)
    process.on(signal, () => (stopping.signal.aborted ? process.exit(1) : stopping.abort()));
  const { runDemo } = await import("./server/demo/demo.ts");
  await runDemo(options, {
    start(config, clock) {
      const log = createProcessLog(config);
      return start({ config, log, within: endOnMistakes(log), clock });
    },
    atExit: (callback) => process.on("exit", callback),
    stopping: stopping.signal,
  });
}

async function localMemory(): Promise<LocalMemory> {
  const [{ LocalMemory }, { memoryConfig }] = await Promise.all([
    import("./api/mcp/local-memory.ts"),
    import("./server/memory-settings.ts"),
  ]);
  const directory = memoryDirectory();
  const log = createProcessLog(await memoryConfig(directory, readSettingsFile));
  const within = endOnMistakes(log);
  // A process may take the memory over long after its start, and must not bring back older settings.
  return new LocalMemory(directory, async () =>
    start({ config: await memoryConfig(directory, readSettingsFile), log, within, isLocalMemory: true }),
  );
}

/** Opens the storage, and starts a server on it. */
async function start(
  options: Pick<ServerOptions, "config" | "log" | "within" | "isLocalMemory" | "clock">,
): Promise<Server> {
  const { config, log } = options;
  keepWithinMemory(findMemoryLimit(config.memoryMib).bytes);
  const notices = new NoticeBoard(log, () => performance.now());
  let wasOpen = false;
  const postgres = await postgresOf(config, { mayCreate: true, notices, log });
  // The keys and the admin token are there, also beside a database.
  if (postgres !== undefined && existsSync(config.data)) keepDataOutOfGit(config.data);
  const openStore = async (): Promise<OpenStore> => {
    if (postgres !== undefined) return await postgres.open();
    const store = await openSqliteStore({
      directory: config.data,
      workerUrl,
      expectExisting: wasOpen,
      wipesAhead: true,
      notices,
      onProblem: (problem) => log.warn("the storage has a problem", { problem }),
    });
    wasOpen = true;
    return store;
  };
  // The storage opens on its own thread while the rest of the server is loaded, which other commands do without.
  // With TLS it waits, so that a certificate that cannot be used leaves no directory behind.
  let early = config.tlsCert === undefined ? openStore() : undefined;
  early?.catch(() => {});
  // Processes compete for the local memory, and those that lose need no server.
  if (options.isLocalMemory) await early;
  const { startServer } = await import("./server/server.ts");
  const server = await startServer({
    ...options,
    build: { version: buildInfo.version, runtime: `bun ${Bun.version}` },
    ownCommand: ownCommand(process),
    openStore() {
      const opening = early ?? openStore();
      early = undefined;
      return opening;
    },
    postgres,
    notices,
  });
  if (postgres !== undefined || !isMemoryDirectory(config.data)) return server;
  return await (await import("./server/memory-server.ts")).published(server, config);
}

/** Gives errors that nobody catches to the part of the server in which they happen; others are mistakes that end the process. */
function endOnMistakes(log: Log): Within {
  const uncaught = new UncaughtErrors();
  const end = (reason: unknown): void => {
    const error = asError(reason);
    log.error("internal error; the program ends", { error, stack: error.stack });
    process.exit(1);
  };
  process.on("uncaughtException", (reason) => {
    if (!uncaught.take(reason)) end(reason);
  });
  process.on("unhandledRejection", end);
  return uncaught.within;
}

interface HangUps {
  /** Says what to do, at once if there was a signal before. */
  answer(reload: () => void): void;
  /** The server stops: there is nothing to read for. */
  ignore(): void;
}

/** SIGHUP without a terminal, as service managers and logrotate send it: the server is to read its files again. */
function listenForHangUps(log: Log): HangUps {
  let isAsked = false;
  let take = (): void => {
    isAsked = true;
  };
  process.on("SIGHUP", () => take());
  return {
    answer(reload) {
      take = () => {
        log.info("reading certificates, keys and rules again", { signal: "SIGHUP" });
        reload();
      };
      if (isAsked) take();
    },
    ignore() {
      take = () => {};
    },
  };
}

/** Whether somebody may have started this process in a terminal: then SIGHUP says that it was closed. */
function hasTerminal(): boolean {
  return [0, 1, 2].some((descriptor) => isatty(descriptor));
}

/** Resolves with the first signal that stops the server. A second one ends the process at once. */
function stopSignal(hangUps: HangUps | undefined): Promise<string> {
  const signals = ["SIGTERM", "SIGINT", ...(hangUps === undefined ? (["SIGHUP"] as const) : [])] as const;
  return new Promise<string>((resolve) => {
    let first = true;
    for (const signal of signals) {
      process.on(signal, () => {
        if (!first) process.exit(1);
        first = false;
        resolve(signal);
      });
    }
  });
}

/** Resolves with the exit code once the server has stopped; rejects with ConfigError if it has the wrong settings for its cluster. */
async function ended(
  server: Server,
  log: Log,
  signalled: Promise<string>,
  hangUps: HangUps | undefined,
): Promise<number> {
  const end = await Promise.race([signalled, server.crashed, server.misfit]);
  hangUps?.ignore();
  if (end instanceof ConfigError) {
    await server.stop();
    throw end;
  }
  if (end instanceof Error) {
    log.error("the server has stopped: a part keeps failing", { error: end });
    return 1;
  }
  log.info("stopping", { signal: end });
  await server.stop();
  log.info("stopped");
  return 0;
}

/** Tells people on stdout where the server is; programs wait for the last line. */
async function announce(
  config: ServerConfig,
  server: Server,
  { isNew, hasPortFlag, memory }: { isNew: boolean; hasPortFlag: boolean; memory: MemoryLimit },
): Promise<void> {
  const scheme = config.tlsCert === undefined ? "http" : "https";
  const grpc = formatHostPort({ ...config.grpc, port: server.grpcPort });
  const http = formatHostPort({ ...config.http, port: server.httpPort });
  const kept = config.store === undefined ? `data ${config.data}` : `store ${withoutPassword(config.store)}`;
  const places = server.places.map(([label, place]) => `├─ ${label.padEnd(30)}${place}`);
  process.stdout.write(
    [
      `converge-ledger ${buildInfo.version}  ${kept} (fsync before every answer)`,
      `├─ gRPC                          ${scheme}://${grpc}`,
      `├─ HTTP, Connect, gRPC-Web, SSE  ${scheme}://${http}`,
      `├─ console                       ${scheme}://${http}/console/`,
      `├─ health, metrics               ${scheme}://${http}/readyz  ${scheme}://${http}/metrics`,
      ...(hasPortFlag ? [`├─ other commands need           --url ${scheme}://${http}`] : []),
      `├─ memory limit                  ${memoryText(memory)}`,
      ...(isNew ? [`├─ a new, empty ledger in        ${dataPaths(config.data).directory}`] : []),
      ...places,
      `└─ key for verifiers             ${await server.logKey()}`,
      ...(process.stdout.isTTY && server.isOpen ? [`address for your agents: ${scheme}://${http}`] : []),
      `ready in ${Math.round(performance.now())} ms\n`,
    ].join("\n"),
  );
}

function memoryText({ bytes, source }: MemoryLimit): string {
  return `${Math.floor(bytes / 2 ** 20)} MiB (${source})`;
}

function createProcessLog({ logLevel, logFormat }: ServerConfig): Log & { readonly audit: BufferedAuditLog } {
  const isTerminal = process.stderr.isTTY === true;
  const style = logStyle({ format: logFormat, isTerminal, noColor: process.env["NO_COLOR"] });
  const dropped = (count: number): string =>
    `${count} log lines were dropped, because standard error is not read fast enough\n`;
  const output = lineOutput(Bun.stderr.writer(), dropped);
  return { ...createLog({ ...style, level: logLevel, write: output }), audit: createAuditLog(style, output) };
}
