/**
 * The ledger of the day: one server on a file, two on one PostgreSQL database, or three nodes. Each keeps its port through restarts.
 *
 * @module
 */

import { appendFileSync } from "node:fs";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { freePort } from "../../test/support/free-port.ts";
import { type ServerProcess, startServerProcess } from "../../test/support/server-process.ts";
import { within } from "../../test/support/until.ts";
import { patienceMs } from "./applications.ts";
import type { Journal } from "./journal.ts";

export interface Launch {
  readonly executable: string;
  readonly flags: readonly string[];
}

export interface ServerSettings {
  readonly name: string;
  readonly folder: string;
  readonly memoryMib: number;
  readonly storeFlags: readonly string[];
  readonly journal: Journal;
}

export class Server implements AsyncDisposable {
  readonly name: string;
  readonly data: string;
  readonly url: string;
  /** Rises when the server stops and when it is ready, so it is odd while it runs. */
  changes = 0;
  readonly #settings: ServerSettings;
  readonly #port: number;
  #starting: Promise<ServerProcess> | undefined;
  #process: ServerProcess | undefined;
  #stopping: ServerProcess | undefined;
  #executable = "";
  #isDisposed = false;

  private constructor(settings: ServerSettings, port: number) {
    this.#settings = settings;
    this.#port = port;
    this.name = settings.name;
    this.data = `${settings.folder}/${settings.name}`;
    this.url = `http://127.0.0.1:${port}`;
  }

  static async create(settings: ServerSettings): Promise<Server> {
    return new Server(settings, await freePort());
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  get executable(): string {
    return this.#executable;
  }

  async start({ executable, flags }: Launch): Promise<void> {
    if (this.#isDisposed) throw new Error("The day has ended");
    const all = ["--memory-mib", `${this.#settings.memoryMib}`, ...this.#settings.storeFlags, ...flags];
    this.#starting = startServerProcess({ executable, data: this.data, httpPort: this.#port, flags: all });
    const started = await this.#starting;
    this.#process = started;
    this.#executable = executable;
    this.changes += 1;
    void started.exited.then((code) => {
      if (this.#process === started)
        this.#settings.journal.differ(`${this.name} has ended by itself with ${code}`);
    });
  }

  /** Freezes the process, whose connections stay open. */
  async pauseDuring(work: () => Promise<void>): Promise<void> {
    const paused = this.#process;
    paused?.signal("SIGSTOP");
    await work().finally(() => paused?.signal("SIGCONT"));
  }

  async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await using stopped = this.#process;
    if (stopped === undefined) return;
    this.#process = undefined;
    this.#stopping = stopped;
    this.changes += 1;
    if (signal === "SIGTERM") stopped.signal(signal);
    else await stopped.kill();
    await within(`${this.name} stops`, stopped.exited, patienceMs);
    const log = stopped.stderr();
    appendFileSync(`${this.data}.log`, `${stopped.stdout()}${log}ended by ${signal}\n`);
    const errors = log.split("\n").filter((line) => /"level":"error"|\bERROR\b/.test(line));
    this.#settings.journal.differ(...errors.map((line) => `${this.name} has logged: ${line}`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    await this.#starting?.catch(() => undefined);
    await this.#stopping?.kill();
    await this.stop("SIGKILL");
  }
}

export function clientOf(servers: readonly Server[]): LedgerClient {
  return createLedgerClient({ url: servers.map(({ url }) => url), retryMs: patienceMs, onRetry: () => {} });
}
