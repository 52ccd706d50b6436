/**
 * Reads the live feed of a chat. A new connection receives only the messages that the page lacks.
 *
 * @module
 */

import { changed, type JsonChange } from "../json-change.ts";
import { backOff, type ChatApi, ChatRequestError, pathOf } from "./api.ts";
import type { PageMessage } from "./sdk.ts";
import { serverEventsOf } from "./server-events.ts";

/** By message id, for messages that have alternatives. */
export type Branches = Readonly<Record<string, { readonly index: number; readonly count: number }>>;

export interface StoredState {
  readonly messages: readonly PageMessage[];
  readonly status: "ready" | "streaming" | "error";
  readonly error?: string;
  readonly ending?: string;
  readonly branches: Branches;
  readonly version: string;
  /** Tells the next connection which messages the page has. */
  readonly cursor?: string;
}

export interface FeedEvent {
  /** Only in a connection's first event, which changes a state that has just this many of the page's messages. */
  readonly keep?: number;
  readonly change: JsonChange;
}

export interface FeedListener {
  onState(state: StoredState, isFirst: boolean): void;
  onLost(): void;
  /** Such as after a sign-out. The feed has ended. */
  onRefused(error: unknown): void;
}

export class Feed {
  state: StoredState | undefined;
  readonly #api: ChatApi;
  readonly #path: string;

  constructor(api: ChatApi, id: string) {
    this.#api = api;
    this.#path = pathOf(id, "live");
  }

  /** Connects, and reconnects, until the signal is aborted. */
  async run(listener: FeedListener, signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted; await backOff(++failures, signal)) {
      try {
        const query = this.state?.cursor ? `?cursor=${this.state.cursor}` : "";
        const response = await this.#api.call("GET", this.#path + query, { signal });
        for await (const data of serverEventsOf(response, signal)) {
          if (signal.aborted) return;
          const { keep, change } = JSON.parse(data) as FeedEvent;
          const before =
            keep === undefined ? this.state : { messages: this.state?.messages.slice(0, keep) ?? [] };
          this.state = changed(before, change) as StoredState;
          failures = 0;
          listener.onState(this.state, keep !== undefined);
        }
        // A serverless platform ends each response after a while, which is no outage.
        if (failures > 0 && !signal.aborted) listener.onLost();
      } catch (error) {
        if (signal.aborted) return;
        if (!mayPass(error)) return listener.onRefused(error);
        listener.onLost();
      }
    }
  }
}

function mayPass(error: unknown): boolean {
  if (!(error instanceof ChatRequestError)) return false;
  const { statusCode = 503 } = error;
  return statusCode >= 500 || statusCode === 408 || statusCode === 429;
}
