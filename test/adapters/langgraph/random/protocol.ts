/**
 * The JSON lines between a test and application.ts or application.py. In answers, a hash stands for each long text.
 *
 * @module
 */

import type { GraphPlan } from "./graph-plan.ts";

export interface SaverPlan {
  /** Of a ledger, or of the database of a `PostgresSaver`. */
  readonly url: string;
  /** Requests with equal plans use the same saver, and its caches. */
  readonly name: string;
  readonly shareLists?: false;
}

export interface Invocation {
  readonly kind: "invoke";
  /** The ids of new messages. Without them, the graph continues. */
  readonly say?: readonly string[];
  /** The ids of the interrupts to answer. */
  readonly answer?: readonly string[];
  readonly checkpointId?: string;
  readonly durability: "sync" | "async" | "exit";
  /** Whether nodes with the action `fail` throw. */
  readonly fails?: boolean;
  /** Python calls `ainvoke` on a ledger. */
  readonly isAsync?: boolean;
  /** In Python without `isAsync`, a ledger's `put` waits until a write to this channel is stored. */
  readonly putsAfterWriteTo?: string;
  /** Sends SIGKILL when that many of the saver's calls have returned, from the first `put` on, or else at the end. */
  readonly kill?: { readonly pids: readonly number[]; readonly afterCalls: number };
}

export type Operation =
  | Invocation
  /** Writes all messages and a new one. */
  | { readonly kind: "update"; readonly say: string; readonly asNode: string; readonly checkpointId: string }
  | { readonly kind: "state" | "checkpoints" | "prune" | "delete" }
  | { readonly kind: "history"; readonly limit: number }
  /** Only in Python. The target is a thread's id, or the URL of a database or a ledger. */
  | { readonly kind: "copy" | "move"; readonly target: string };

export interface Request {
  readonly saver: SaverPlan;
  readonly graph: GraphPlan;
  readonly prefix: string;
  readonly thread: string;
  readonly operation: Operation;
}

export type Answer = { readonly result: unknown } | { readonly error: string };

export interface State {
  readonly id: string;
  readonly step: number;
  readonly values: unknown;
  readonly next: readonly string[];
  readonly tasks: readonly {
    readonly name: string;
    readonly interrupts: readonly { readonly id: string; readonly value: unknown }[];
    readonly state: State | null;
  }[];
}

export interface StoredCheckpoint {
  readonly namespace: string;
  readonly step: number;
  readonly source?: string | null;
  readonly values: Readonly<Record<string, unknown>>;
  readonly writes: readonly (readonly [task: string, channel: string, value: unknown])[];
}

export interface Results {
  invoke: unknown;
  update: null;
  state: State;
  history: State[];
  checkpoints: StoredCheckpoint[];
  prune: null;
  delete: null;
  copy: null;
  move: null;
}
