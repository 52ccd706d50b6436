import { type Cursor, parseResumeToken, sequenceCursor } from "../../src/core/cursor.ts";
import type { LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import { contextsStream } from "../../src/api/rpc/contexts/watch-contexts.ts";
import { ContextsWatched } from "../../src/api/rpc/contexts/contexts-watched.ts";
import type { ContextsItem } from "../../src/api/rpc/contexts/unsent-items.ts";
import { type FollowTiming, followTiming } from "../../src/api/rpc/contexts/context-finder.ts";
import { nextTurn } from "./ledger-clock.ts";

/** Times that a test need not wait for. */
export const quickTiming: FollowTiming = {
  ...followTiming,
  ...{ lookMsMin: 5, lookMsMax: 5, retryMsMin: 1, retryMsMax: 5 },
};

/** A client of a stream over many contexts, which knows where it is in each and can come again. */
export class ContextsReader implements AsyncDisposable {
  /** What came, as `context:sequence` for entries. */
  readonly events: string[] = [];
  readonly positions = new Map<string, Cursor>();
  readonly watched = new ContextsWatched();
  #isNew: boolean;
  #abort = new AbortController();
  #items: AsyncGenerator<ContextsItem> | undefined;

  constructor(
    readonly ledger: LedgerApi,
    readonly request: { prefix?: string; key?: string; onlyNew?: boolean; timing?: FollowTiming } = {},
  ) {
    this.#isNew = request.onlyNew ?? false;
  }

  /** Takes items until `isEnough` says so of the events so far. */
  async take(isEnough: (events: readonly string[]) => boolean): Promise<readonly string[]> {
    while (!isEnough(this.events)) await this.next();
    return this.events;
  }

  async next(): Promise<void> {
    this.#items ??= this.#open();
    const { value, done } = await this.#items.next();
    if (done === true) throw new Error("the stream ended");
    this.events.push(this.#note(value));
  }

  /** Breaks the connection; the next item comes on another one. */
  async cut(): Promise<void> {
    this.#abort.abort();
    await this.#items?.return(undefined);
    this.#items = undefined;
    this.#abort = new AbortController();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cut();
    await nextTurn();
  }

  #open(): AsyncGenerator<ContextsItem> {
    const { prefix = "", key = "", timing = quickTiming } = this.request;
    const { ledger, watched } = this;
    const request = { prefix, key, positions: new Map(this.positions), onlyNew: this.#isNew };
    return contextsStream({ ledger, watched, timing }, request, 0, this.#abort.signal);
  }

  #note(item: ContextsItem): string {
    switch (item.kind) {
      case "entry": {
        const { contextId, entry } = item;
        const cursor = { sequence: entry.sequence, hashPrefix: entry.contentHash.slice(0, 8) };
        this.positions.set(contextId, cursor);
        return `${contextId}:${entry.sequence}`;
      }
      case "position":
        this.positions.set(item.contextId, parseResumeToken(item.resumeToken, "resume_token"));
        return `position ${item.contextId}:${item.sequence}`;
      case "reset":
        this.positions.set(item.contextId, sequenceCursor(BigInt(item.sequence)));
        return `reset ${item.contextId}:${item.sequence}`;
      case "failure":
        return `failure ${item.contextId} ${item.error.facts.reason}`;
      case "caughtUp":
        this.#isNew = false;
        return `caught up ${item.contexts}`;
      case "heartbeat":
        return item.kind;
    }
  }
}
