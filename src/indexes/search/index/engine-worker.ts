/**
 * An IndexEngine on a thread of its own. Every method of the port is forwarded, so a new one needs no line here.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import { StoreError } from "../../../record/ledger/store-port.ts";
import type { IndexEngine, ReadRows } from "./engine-port.ts";
import { Channel, type ChannelMessage } from "./engine-worker-channel.ts";
import { onWorkerEnd } from "../../../system/worker-end.ts";

/** Set only by the bundler, which puts this module into the root folder and leaves entry files where they are. */
declare const BUILD_COMMIT: string | undefined;

/** Takes the path of a Worker's entry file within `src`. */
export function entryUrl(path: string): URL {
  return new URL(`${typeof BUILD_COMMIT === "string" ? "." : "../../.."}/${path}`, import.meta.url);
}

export type EngineWorker = IndexEngine & Thread;

export interface Thread {
  /** Ends the thread. Open and later calls reject with StoreError `closed`. */
  close(): Promise<void>;
}

/** The thread has ended by itself, or has not started. Its caches and unstored segments are lost; the next call starts another. */
export class EngineCrashError extends Error {
  override readonly name = "EngineCrashError";
}

export function startEngineWorker(readRows: ReadRows, url?: URL): EngineWorker {
  const entry = url ?? entryUrl("indexes/search/index/engine-worker-entry.ts");
  return startThread("the search index", entry, readRows) as EngineWorker;
}

/** The thread starts with the first call that does more than free memory, and keeps the process alive only while a call is open. */
export function startThread(owner: string, url: URL, readRows?: ReadRows): Thread {
  const closedError = (): StoreError => new StoreError("closed", `${owner} is closed`);
  let thread: EngineThread | undefined;
  let isClosed = false;
  const close = async (): Promise<void> => {
    isClosed = true;
    await thread?.end(closedError());
  };
  const call = async (method: string, args: readonly unknown[]): Promise<unknown> => {
    if (thread?.hasEnded === true) thread = undefined;
    if (thread === undefined && (method === "release" || method === "forgetTexts")) return undefined;
    if (isClosed) throw closedError();
    thread ??= new EngineThread(owner, url, readRows);
    return await thread.call(method, args);
  };
  return new Proxy({} as Thread, {
    get(_, name) {
      // With a `then`, whoever awaits the engine itself would wait for ever.
      if (typeof name !== "string" || name === "then") return undefined;
      return name === "close" ? close : (...args: unknown[]) => call(name, args);
    },
  });
}

function startWorker(owner: string, url: URL): Worker {
  try {
    return new Worker(url);
  } catch (cause) {
    throw new EngineCrashError(`the thread of ${owner} cannot start: ${asError(cause).message}`, { cause });
  }
}

class EngineThread {
  hasEnded = false;
  readonly #worker: Worker;
  readonly #channel: Channel;
  readonly #gone: Promise<void>;

  constructor(owner: string, url: URL, readRows: ReadRows | undefined) {
    const worker = startWorker(owner, url);
    this.#worker = worker;
    this.#channel = new Channel({
      post: (message, transfer) => worker.postMessage(message, transfer),
      serve: async (_, args) => await readRows?.(...(args as Parameters<ReadRows>)),
      copiesResults: false,
    });
    this.#gone = onWorkerEnd(worker, (reason) => {
      this.end(new EngineCrashError(`the thread of ${owner} has ended: ${reason}`)).catch(reportError);
    });
    worker.addEventListener("message", ({ data }: MessageEvent<ChannelMessage>) =>
      this.#channel.receive(data),
    );
  }

  async call(method: string, args: readonly unknown[]): Promise<unknown> {
    this.#worker.ref();
    try {
      return await this.#channel.call(method, args);
    } finally {
      if (this.#channel.openCalls === 0 && !this.hasEnded) this.#worker.unref();
    }
  }

  async end(reason: Error): Promise<void> {
    if (!this.hasEnded) {
      this.hasEnded = true;
      this.#channel.end(reason);
      this.#worker.ref();
      this.#worker.terminate();
    }
    await this.#gone;
  }
}
