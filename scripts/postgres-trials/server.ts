/**
 * One server of a trial: the built executable behind proxies of its own, one process after the other.
 *
 * @module
 */

import { type Client, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { IntegrityService } from "../../src/gen/converge/ledger/v1/integrity_pb.ts";
import { LedgerService } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { type ServerProcess, startServerProcess } from "../../test/support/server-process.ts";
import { within } from "../../test/support/until.ts";
import type { Hosts } from "./hosts.ts";
import { TcpProxy } from "./proxy.ts";

/** Bare calls: the ledger's own client would hide errors by its retries. */
export interface Api {
  readonly contexts: Client<typeof ContextService>;
  readonly ledger: Client<typeof LedgerService>;
  readonly integrity: Client<typeof IntegrityService>;
}

export class Server implements AsyncDisposable {
  readonly proxies: readonly [TcpProxy, TcpProxy];
  /** Through the proxies; set by `open`. */
  storeUrl = "";
  #keyFile = "";
  #running: { readonly process: ServerProcess; readonly api: Api } | undefined;

  constructor(hosts: Hosts) {
    this.proxies = [new TcpProxy(() => hosts.portOf(0)), new TcpProxy(() => hosts.portOf(1))];
  }

  get isUp(): boolean {
    return this.#running !== undefined;
  }

  /** Throws unless it is up. */
  get running(): { readonly process: ServerProcess; readonly api: Api } {
    if (this.#running === undefined) throw new Error("The server is down");
    return this.#running;
  }

  async open(database: string, keyFile: string, executable?: string): Promise<void> {
    const addresses = await Promise.all(this.proxies.map((proxy) => proxy.listen()));
    this.storeUrl = `postgres://postgres@${addresses.join(",")}/${database}`;
    this.#keyFile = keyFile;
    await this.start(executable);
  }

  /** Starts the built executable unless another is given. */
  async start(executable?: string): Promise<void> {
    const flags = ["--store", this.storeUrl, "--key-file", this.#keyFile];
    const process = await startServerProcess({ flags, executable });
    const transport = createConnectTransport({ baseUrl: process.url, useBinaryFormat: true });
    const api = {
      contexts: createClient(ContextService, transport),
      ledger: createClient(LedgerService, transport),
      integrity: createClient(IntegrityService, transport),
    };
    this.#running = { process, api };
  }

  /** With SIGTERM. */
  async stop(): Promise<void> {
    await using process = this.running.process;
    this.#running = undefined;
    process.signal("SIGTERM");
    await within("the server stops", process.exited);
  }

  /** With SIGKILL. */
  async kill(): Promise<void> {
    await using _ = this.#running?.process;
    this.#running = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    for (const proxy of this.proxies) proxy[Symbol.dispose]();
  }
}
