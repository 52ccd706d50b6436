/**
 * How long replication waits, and how often its background work runs.
 *
 * @module
 */

/** How long replication waits, in milliseconds. */
export const replicationTiming = {
  /** For the answer to a question about what a node has. */
  askMs: 1000,
  /** For the answer to rows that were sent. */
  replicateMs: 5000,
  /** For a whole history to be adopted. */
  adoptMs: 600_000,
  /** A writer that has nothing committed for so long, although something waits, takes nothing more. */
  stallMs: 2000,
  /** How soon a committed sequence is told if there is nothing else to say. */
  markMs: 5,
  /** How soon it is written. */
  markSavedMs: 200,
  /** For followers to take the committed sequences of a node that stops. */
  lastMarksMs: 250,
  /** For the answer to a small message, before the next one is sent without it. */
  gatherMs: 200,
  retryMsMin: 50,
  retryMsMax: 2000,
};

/** What may be missing of a copy when a takeover or a change of holders begins: appends wait while that is fetched. */
export const fewEntries = 1000;

/** How long to wait before something is tried again: twice as long each time, between these. */
export interface RetryBounds {
  readonly retryMsMin: number;
  readonly retryMsMax: number;
}

export const antiEntropyTiming = {
  /** Between two comparisons. */
  intervalMs: 30_000,
  /** From when another node is back until it is compared with. */
  returnedMs: 1000,
  askMs: 10_000,
};

export type AntiEntropyTiming = typeof antiEntropyTiming;

export const rebalancerTiming = {
  /** After a change of the cluster, so that a restart is not one. */
  settleMs: 5000,
  /** Until what could not be done is tried again. */
  retryMs: 15_000,
  /** In place of both while a node is about to leave, which waits; four times that after something failed. */
  leavingMs: 500,
  /** Another node takes the place of one that has been dead for so long. */
  giveUpMs: 600_000,
  /** Between two changes, so that copying leaves room for what clients want. */
  pauseMs: 5,
};

export type RebalancerTiming = typeof rebalancerTiming;

/** How soon what could not be repaired is tried again, and what repair leaves to clients. */
export interface RepairTiming extends RetryBounds {
  /** Between two entries, so that repair leaves room for what clients want. */
  readonly pauseMs: number;
}

export const repairTiming: RepairTiming = { pauseMs: 10, retryMsMin: 1000, retryMsMax: 60_000 };
