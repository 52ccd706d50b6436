import type { Concurrency } from "../../rows/agents/load.ts";
import type { AgentMessage } from "../../rows/agents/messages.ts";
import { contextPrefix, type Templates } from "../../rows/agents/templates.ts";

/** The context of live delivery. */
export const liveContext = `${contextPrefix}live`;

/** A running system that takes the load of agents. */
export interface AppendTarget {
  readonly port: number;
  /** Ways to spread the calls of many callers. The fastest one is used. */
  readonly concurrencies: readonly [Concurrency, ...Concurrency[]];
  appends(messages: readonly AgentMessage[]): Promise<Templates>;
  storedEntries(): Promise<number>;
}

/** The ledger or a peer in the comparison. */
export interface Store extends AppendTarget, AsyncDisposable {
  readonly pid: number;
  /** For the page, as Markdown. */
  readonly settings: string;
  diskBytes(): Promise<number>;
  /** Does the work that a fill has left. */
  readonly settle?: () => Promise<void>;
  /** Waits for index and catalog. The ledger would take a suspension during indexing for a long step, and rest as long in its next turn. */
  readonly catchUp?: () => Promise<unknown>;
  /** Returns the request for the newest entries of a context, if the system has one. */
  readonly newestReads?: () => Promise<Templates>;
  /** Returns the request for the newest entries of one key in a context, if the system has one. */
  readonly keyReads?: () => Promise<Templates>;
  /** Starts a second server on a copy of the files, as after a crash. This one must be suspended. */
  readonly restartedCopy?: () => Promise<Store>;
  /** Subscribes to new entries of {@link liveContext}. */
  readonly follow?: (onEntry: () => void) => Promise<LiveWriter>;
}

/** Disposal ends the subscription too. */
export interface LiveWriter extends AsyncDisposable {
  append(payload: string): Promise<unknown>;
}
