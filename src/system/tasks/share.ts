/**
 * One server's part of a background job that all servers on a database run.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import type { JobSpec } from "./background-job.ts";

/** Each id falls to at least one server. It may fall to two, so the work must be safe to do twice. */
export interface Share {
  isMine(id: string): boolean;
  /**
   * Tells the others that the job is alive here. Without that for half a minute, they take over its share. The size of the share is in
   * proportion to `weight`, which is above 0, and 1 unless given.
   */
  renew(weight?: number): void;
  /** Rises whenever this server takes over ids from another. */
  readonly takeovers: number;
}

/** Only servers that name the same job share it, so the name must include the settings that decide what the job does. */
export type ShareOf = (job: string) => Share;

/** The share of a server that has its store to itself. */
export const wholeShare: Share = { isMine: () => true, renew() {}, takeovers: 0 };

export interface SharedRounds {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly share: Share;
  readonly intervalMs: number;
  /** Must renew the share while it works. */
  readonly round: (signal: AbortSignal) => Promise<void>;
}

const renewMs = 1000;

/** Returns the run of a job that begins a round after each interval, and after a takeover. */
export function sharedRounds({ clock, share, intervalMs, round }: SharedRounds): JobSpec["run"] {
  let last = { beganMs: -Infinity, takeovers: 0 };
  return async (signal) => {
    share.renew();
    const now = { beganMs: clock.monotonicMs(), takeovers: share.takeovers };
    if (now.beganMs - last.beganMs >= intervalMs || now.takeovers !== last.takeovers) {
      await round(signal);
      last = now;
    }
    return renewMs;
  };
}
