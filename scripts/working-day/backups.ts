/**
 * Backs the ledger up with the command, always to the same place.
 *
 * @module
 */

import { patienceMs } from "./applications.ts";
import type { Journal } from "./journal.ts";
import type { Outages } from "./outages.ts";
import type { Server } from "./servers.ts";

export interface BackupSettings {
  readonly server: Server;
  readonly outages: Outages;
  readonly folder: string;
  readonly journal: Journal;
}

export class Backups implements AsyncDisposable {
  readonly #settings: BackupSettings;
  readonly #place: string;
  readonly #disposed = new AbortController();
  #last: Promise<void> = Promise.resolve();

  constructor(settings: BackupSettings) {
    this.#settings = settings;
    this.#place = `${settings.folder}/backup`;
  }

  /** Begins when the backup before it has ended. It may fail only if the server or a node was away meanwhile. */
  take(): Promise<void> {
    const { server, outages, journal } = this.#settings;
    this.#last = this.#last.then(async () => {
      const { changes } = server;
      const hasLackedNode = outages.watch();
      try {
        await this.#run(["backup", this.#place, "--url", server.url]);
        journal.count("backups");
      } catch (error) {
        if (server.changes === changes && changes % 2 === 1 && !hasLackedNode())
          journal.differ(String(error));
        else journal.count("backups that a restart broke off");
      }
    });
    return this.#last;
  }

  async verifyAndRestore(target: readonly string[]): Promise<void> {
    await this.#run(["backup", "verify", this.#place, "--url", this.#settings.server.url]);
    await this.#run(["restore", this.#place, ...target]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    await this.#last;
  }

  async #run(args: readonly string[]): Promise<void> {
    const { server, folder, journal } = this.#settings;
    const child = Bun.spawn([server.executable, ...args], {
      env: { HOME: folder, TMPDIR: folder },
      stdio: ["ignore", "pipe", "pipe"],
      signal: this.#disposed.signal,
      timeout: 5 * patienceMs,
      killSignal: "SIGKILL",
    });
    const printed = (await Promise.all([child.stdout.text(), child.stderr.text()])).join("").trim();
    const code = await child.exited;
    journal.record(`${args.join(" ")}: ${printed}`);
    if (code !== 0) throw new Error(`${args.join(" ")} has ended with ${code}: ${printed}`);
  }
}
