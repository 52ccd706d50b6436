/**
 * What a supervision tree is made of. The ideas are those of Erlang/OTP supervisors: a part that
 * fails is torn down and started again from a known state, and one that keeps failing takes its
 * parent down, so that a larger part is started again.
 * [Supervisor behaviour](https://www.erlang.org/doc/system/sup_princ.html)
 *
 * @module
 */

import type { Backoff } from "../../core/backoff.ts";
import type { Clock } from "../../core/ports.ts";

/** How often and how fast a child is started again after a crash. */
export interface RestartPolicy {
  /** More restarts than this within `withinMs` make the parent give up and crash. */
  readonly maxRestarts: number;
  readonly withinMs: number;
  /** The wait before a restart: `firstMs` after the first crash of the window, doubled for each further one. */
  readonly backoff: Backoff;
}

/** A child that does work. */
export interface WorkerSpec extends RestartPolicy {
  /** Unique among its siblings, without "/". */
  readonly name: string;
  readonly startTimeoutMs: number;
  /** After this long a stop that has not finished is given up and reported. */
  readonly stopTimeoutMs: number;
  /**
   * Returns the child once it does its work. Called again for every restart. A start that is no
   * longer wanted, or takes too long, has its signal aborted; if it returns a child all the same, that child is stopped.
   */
  start(signal: AbortSignal): Promise<RunningChild>;
}

/** A child that is a supervisor itself. */
interface GroupSpec extends Group, RestartPolicy {}

export type ChildSpec = WorkerSpec | GroupSpec;

/** Children that start in order and stop in reverse order. A crash restarts the child alone. */
export interface Group {
  readonly name: string;
  readonly children: readonly ChildSpec[];
}

/** What a worker hands to its supervisor. */
export interface RunningChild {
  /** Ends the child and frees what it holds. Called once, also after a crash. */
  stop(): Promise<void>;
  /**
   * Resolves when the child can no longer do its work; a rejection counts too. Never settles in health. Not needed for errors
   * that nobody catches: see {@link Within}.
   */
  readonly crashed?: Promise<Error>;
}

/** Time as a supervisor needs it. */
export type SupervisorClock = Pick<Clock, "monotonicMs" | "after">;

export type ChildStatus = "starting" | "running" | "backing-off" | "stopping" | "stopped" | "failed";

/** One node of the tree as plain data. */
export interface ChildState {
  readonly name: string;
  readonly status: ChildStatus;
  /** Restarts since the parent was started. */
  readonly restarts: number;
  /** Message of the last crash. */
  readonly lastError?: string;
  /** How long the status has lasted. */
  readonly sinceMs: number;
  readonly children: readonly ChildState[];
}

/** What happens in a tree, for logs and metrics. `path` has the names from the root down, joined by "/". */
export type SupervisionEvent =
  | { readonly kind: "started" | "restarted"; readonly path: string; readonly tookMs: number }
  | { readonly kind: "crashed"; readonly path: string; readonly error: Error }
  | { readonly kind: "backing-off"; readonly path: string; readonly delayMs: number }
  | { readonly kind: "gave-up"; readonly path: string; readonly error: Error; readonly restarts: number }
  | { readonly kind: "stopped"; readonly path: string }
  /** The child could not be ended cleanly, or something of it failed after its end; what it held may not be free. */
  | { readonly kind: "stop-failed"; readonly path: string; readonly error: Error };

/**
 * Runs `start` for the child at `path` and returns what it returns. `failed` is to be called with every error that nobody
 * catches in what `start` begins, and in what that begins.
 */
export type Within = <T>(path: string, failed: (error: Error) => void, start: () => T) => T;

/** What every part of a tree shares. */
export interface SupervisorWorld {
  readonly clock: SupervisorClock;
  readonly within: Within;
  /** Must not throw. */
  readonly emit: (event: SupervisionEvent) => void;
}

/** One life of a child, from start to stop; a restart makes a new one. */
export interface Runner {
  /** Resolves once the child works. Rejects if it cannot, after everything it held was freed. */
  start(): Promise<void>;
  /** Ends the child, a start in progress included. Never rejects; calls after the first wait with it. */
  stop(): Promise<void>;
  /** Only a group has it. */
  states?(): readonly ChildState[];
}
