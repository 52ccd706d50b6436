/**
 * The memory that the probes of all threads share. Workers inherit it.
 *
 * @module
 */

import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

interface SharedState {
  /** One number: the virtual time since the start. */
  readonly nowMs: Float64Array<SharedArrayBuffer>;
  /** One number: the pieces of work that are under way, in all threads. */
  readonly pending: Int32Array<SharedArrayBuffer>;
  /** By thread id: the time of the next timer. */
  readonly dueMs: Float64Array<SharedArrayBuffer>;
  /** By thread id: the cell to notify when that timer is due. */
  readonly alarms: Int32Array<SharedArrayBuffer>;
}

const key = "probe state";
const threadsMax = 256;

export const shared: SharedState = (getEnvironmentData(key) as SharedState | undefined) ?? {
  nowMs: new Float64Array(new SharedArrayBuffer(8)),
  pending: new Int32Array(new SharedArrayBuffer(4)),
  dueMs: new Float64Array(new SharedArrayBuffer(8 * threadsMax)).fill(Infinity),
  alarms: new Int32Array(new SharedArrayBuffer(4 * threadsMax)),
};
setEnvironmentData(key, shared);

/** The originals, so that the probe's own signals are not counted. */
export const notify = Atomics.notify.bind(Atomics);
export const waitAsync = Atomics.waitAsync.bind(Atomics);
