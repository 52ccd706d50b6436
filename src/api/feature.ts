/**
 * The shape in which a feature registers with the server. features.ts has the list.
 *
 * @module
 */

import type { Check } from "./rpc/health-service.ts";
import type { Served } from "./rpc/router.ts";
import type { RunningChild } from "../system/supervisor/spec.ts";

/** A part of the supervision tree. */
export interface SupervisedPart {
  readonly name: string;
  readonly stopTimeoutMs: number;
  readonly start: () => Promise<RunningChild>;
}

/** A line that the server prints at its start. */
export type Place = readonly [label: string, text: string];

/** The server calls each member for all features, in the order of their list. */
export interface Feature {
  /** Served beside the services of the ledger. */
  readonly services?: readonly Served[];
  /** Started once the storage is open, before the listeners. */
  readonly early?: readonly SupervisedPart[];
  /** Started after the listeners, and stopped before them. */
  readonly late?: readonly SupervisedPart[];
  /** Called after each opening of the storage, before any call is served from it. A rejection fails that opening. */
  opened?(): Promise<void>;
  /** Called once, when all parts run. The start of the server waits for it. Must not reject. */
  started?(): Promise<void> | void;
  /** Reads values for `metrics`, before each call of that. Must not reject. */
  measure?(): Promise<void>;
  /** Returns lines of `/metrics`. */
  metrics?(): string;
  /** Returns lines of `/readyz`. */
  checks?(): readonly Check[];
  /** Returns a line of `/readyz` about a supervised part, with the details that this feature knows. */
  amendCheck?(check: Check): Check;
  /** Returns fields of `/readyz?verbose`, as plain data. */
  report?(): object;
  places?(): readonly Place[];
  /** Called first in a stop, while the ledger still takes calls. The server waits half a second at most. Must not reject. */
  close?(): Promise<void>;
}
