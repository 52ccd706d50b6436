/**
 * Follows a context from its beginning, and resumes at another server whenever its connection ends.
 *
 * @module
 */

import { beginsAgainAfter } from "../../src/client/replaced-history.ts";
import { encodeResumeToken } from "../../src/core/cursor.ts";
import { WatchLog } from "../trials/record/watch-log.ts";
import type { Calls } from "./calls.ts";
import { sleepUpTo } from "./chance.ts";
import { anyServer } from "./history.ts";
import type { Server } from "./server.ts";
import { seenOf } from "./writer.ts";

export class Watcher extends WatchLog implements AsyncDisposable {
  readonly #running: Promise<void>;
  #connection = new AbortController();
  #hasEnded = false;

  /** It changes the server by itself after every `stay` entries. */
  constructor(calls: Calls, contextId: string, stay = Infinity) {
    super(anyServer, contextId);
    calls.history.watches.push(this);
    this.#running = this.#run(calls, stay);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#hasEnded = true;
    this.#connection.abort();
    await this.#running;
  }

  async #run(calls: Calls, stay: number): Promise<void> {
    for (let server = calls.pick(); !this.#hasEnded; server = calls.pick(server)) {
      this.#connection = new AbortController();
      try {
        await this.#follow(server, stay);
      } catch (error) {
        if (this.#connection.signal.aborted) return;
        const kept = beginsAgainAfter(calls.failed(this.contextId, error));
        if (kept !== undefined) this.reset(Number(kept));
      }
      this.#connection.abort();
      await sleepUpTo(40);
    }
  }

  async #follow(server: Server, stay: number): Promise<void> {
    const { contextId, entries } = this;
    const last = entries.at(-1);
    const cursor = last && {
      resumeToken: encodeResumeToken(last.sequence, Uint8Array.fromBase64(last.contentHash)),
    };
    const { signal } = this.#connection;
    const events = server.running.api.contexts.watch(
      { contextId, controlEvents: true, ...cursor },
      { signal },
    );
    let isLive = false;
    for await (const { entry, control } of events) {
      isLive ||= control.case === "caughtUp";
      if (control.case === "reset") this.reset(Number(control.value.sequence));
      if (entry === undefined) continue;
      this.add(seenOf(entry));
      if (isLive && entries.length % stay === 0) return;
    }
  }
}
