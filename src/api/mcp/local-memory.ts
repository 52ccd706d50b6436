/**
 * The ledger in `~/.converge-ledger`. The first process that needs it runs its server, and the others call that. When that process
 * ends, the next one that needs the memory takes over. There is no background process to clean up.
 *
 * @module
 */

import { chmodSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { dataPaths, prepareDirectory } from "../../record/store/data-directory.ts";
import { keyFileText } from "../../system/replace-file.ts";
import { isLocked, liveAddress } from "./memory-address.ts";

/** Starts a server that publishes its address. Rejects with StoreOpenError if another process has the directory open. */
type Start = () => Promise<{ stop(): Promise<void> }>;

/** How long another process may hold the directory without serving it, as it does while it starts or stops. */
const handOverMs = 20_000;

export class LocalMemory implements AsyncDisposable {
  readonly directory: string;
  readonly tokenFile: string;
  readonly #start: Start;
  #own: Awaited<ReturnType<Start>> | undefined;
  #finding: Promise<string> | undefined;
  #isClosed = false;

  /** Throws StoreOpenError if the directory cannot be used. */
  constructor(directory: string, start: Start) {
    this.directory = directory;
    this.tokenFile = join(directory, "admin.token");
    this.#start = start;
    prepareDirectory(dataPaths(directory));
    chmodSync(directory, 0o700);
  }

  /** Returns where the memory is served now, after starting a server if there is none. */
  address(): Promise<string> {
    return (this.#finding ??= this.#find().finally(() => (this.#finding = undefined)));
  }

  /** Returns the admin token; empty unless the memory is served at `url`. */
  tokenFor(url: string): string {
    if (liveAddress(this.directory) !== url || !existsSync(this.tokenFile)) return "";
    return keyFileText(readFileSync(this.tokenFile)).trim();
  }

  /** Sends a request to the memory's current server, whichever host `input` names, and never through a proxy. */
  async fetch(input: string | URL | Request, init: BunFetchRequestInit): Promise<Response> {
    const { pathname, search } = new URL(input instanceof Request ? input.url : input);
    const url = await this.address();
    const headers = new Headers(init.headers);
    const token = this.tokenFor(url);
    if (token !== "") headers.set("authorization", `Bearer ${token}`);
    // The server has just begun to stop.
    else if (liveAddress(this.directory) !== url) return await this.fetch(input, init);
    return await fetch(url + pathname + search, { ...init, headers, proxy: false });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await this.#finding?.catch(() => {});
    await this.#own?.stop();
  }

  async #find(): Promise<string> {
    const giveUpMs = performance.now() + handOverMs;
    while (!this.#isClosed) {
      const url = liveAddress(this.directory);
      if (url !== undefined) return url;
      try {
        // A server of this process has crashed, or its files were removed.
        await this.#own?.stop();
        this.#own = await this.#start();
      } catch (error) {
        if (!isLocked(error) || performance.now() > giveUpMs) throw error;
        // Two that try at the same moment may both fail.
        await Bun.sleep(50 + Math.random() * 150);
      }
    }
    throw new Error("the local memory is closed");
  }
}
