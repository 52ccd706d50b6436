import { resolveConfig } from "../../src/system/config.ts";
import type { Log } from "../../src/core/log.ts";
import { type Server, startServer } from "../../src/server/server.ts";
import { NoticeBoard } from "../../src/server/notice-board.ts";
import { Postgres } from "../../src/record/store/postgres/postgres-store.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import type { Within } from "../../src/system/supervisor/spec.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { uncaught } from "../supervisor/uncaught.ts";

/** A whole server in this process, whose parts a test can make crash. */
export interface InProcessServer extends AsyncDisposable {
  readonly server: Server;
  /** `host:port` of the gRPC listener. */
  readonly grpc: string;
  readonly url: string;
  /** Its data directory. */
  readonly data: string;
  /** Messages of its log. */
  readonly logged: readonly string[];
  /** Makes a part crash, such as `ledger/storage`; false if it does not run. */
  fail(path: string, error: Error): boolean;
}

/** `workerUrl` is the entry file of the storage's Worker, `more` are settings by their names. */
export async function startInProcessServer(
  workerUrl: URL,
  more: Readonly<Record<string, string | readonly string[]>> = {},
  within?: Within,
): Promise<InProcessServer> {
  const directory = temporaryDirectory();
  const flags = { data: directory.path, grpc: "127.0.0.1:0", http: "127.0.0.1:0", ...more };
  const { config } = resolveConfig("server", { flags, env: {} });
  const logged: string[] = [];
  const build = { version: "0.0.0", runtime: "test" };
  const running = new Set<unknown>();
  const log = collectingLog(logged, running);
  const address = { url: config.store ?? "", env: {}, passwordFile: undefined };
  const postgres = config.store === undefined ? undefined : new Postgres({ address, mayCreate: true });
  const openStore = () => postgres?.open() ?? openSqliteStore({ directory: config.data, workerUrl });
  const notices = new NoticeBoard(log, () => performance.now());
  const errors = uncaught(within);
  const server = await startServer({
    config,
    log,
    build,
    openStore,
    postgres,
    notices,
    within: errors.within,
  });
  return {
    server,
    grpc: `127.0.0.1:${server.grpcPort}`,
    url: `http://127.0.0.1:${server.httpPort}`,
    data: config.data,
    logged,
    fail(path, error) {
      if (!running.delete(path)) return false;
      errors.fail(path, error);
      return true;
    },
    async [Symbol.asyncDispose]() {
      await server.stop();
      directory[Symbol.dispose]();
    },
  };
}

function collectingLog(logged: string[], running: Set<unknown>): Log {
  const put: Log["info"] = (message, fields) => {
    logged.push(message);
    if (message === "a part has started" || message === "a part was restarted") running.add(fields?.["part"]);
  };
  const log: Log = { debug: put, info: put, warn: put, error: put };
  return log;
}
