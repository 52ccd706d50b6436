/**
 * What the writer does between commits: merges of the tail, checkpoints of the WAL, and discarding what a crash left.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { CommitWriter } from "./commit-writer.ts";
import { reasonOf, toStoreError } from "./sqlite-failure.ts";
import type { WriteAheadLog } from "./write-ahead-log.ts";

export interface Upkeep {
  /** Call after each acknowledged commit. */
  committed(): void;
  /** Call after any other transaction, such as one of the index or the catalog. */
  wrote(): void;
  /** Call after a repair of pointers may have been planned. */
  repairSoon(): void;
  stop(): void;
}

/** Quiet time after which the WAL is copied, by how much there is. */
const idleMs = { fewBytes: 1000, manyBytes: 10 };
/** Quiet time after which the whole tail is merged, and the pause between those steps. */
const mergeMs = { quiet: 3000, pause: 1 };
const orphanPauseMs = 5;
/**
 * Commits write the same few pages again and again. Merges, the index and the catalog write all over the file, and the sync of a
 * checkpoint takes about 30 µs for each such page. So under a light load a checkpoint follows this many of their bytes, unless hardly
 * any commit would gain from it.
 */
const scattered = { bytes: limits.walBytesMax / 16, commits: 8 };
/** A checkpoint of this size stops small commits for a third of the time of a full one. Large commits would pay for its syncs too often. */
const shortCheckpoint = { bytes: limits.walBytesMax / 4, commits: 64 };

interface Written {
  readonly isCommit: boolean;
  readonly isScattered: boolean;
}

type Chore = "checkpoint" | "discard" | "merge";
/** After a failure, such as a full disk. */
const retryMs = 1000;

/**
 * Starts the upkeep of one writer. `onProblem` learns of failures, again after each further attempt, and gets undefined once
 * all has been done. `room` says how long the WAL may get on this disk.
 */
export function startUpkeep(
  writer: CommitWriter,
  wal: WriteAheadLog,
  onProblem: (problem: string | undefined) => void,
  room: { readonly walBytesMax: number } = limits,
): Upkeep {
  let commits = 0;
  let checkpointTimer: ReturnType<typeof setTimeout> | undefined;
  let orphanTimer: ReturnType<typeof setTimeout> | undefined = setTimeout(discardOrphans, orphanPauseMs);
  const problems = new Map<Chore, string>();
  let mergeTimer: ReturnType<typeof setTimeout> | undefined;
  /** True while that timer is due at once. Setting it again after each commit could put it off for good. */
  let isHurried = false;
  /** Commits and other calls, without the steps of merges. */
  let calls = 0;
  /** What waited in the WAL after the last write, and how much of that is scattered. */
  let pendingBytes = 0;
  let scatteredBytes = 0;
  /** Since the last checkpoint. */
  let acknowledged = 0;
  let commitsAtCheckpoint = 0;
  // A start on a full disk leaves a log that could not be copied.
  lookAgain(idleMs.manyBytes);

  mergeLater(mergeMs.quiet);

  function afterCall(isCommit: boolean): void {
    calls += 1;
    const hasMerged = merging(() => writer.heap.passes.runDue());
    mergeLater(mergeMs.quiet);
    repairSoon();
    written({ isCommit, isScattered: hasMerged || !isCommit });
  }

  function repairSoon(): void {
    if (isHurried || !writer.heap.hasUrgentSteps || problems.has("merge")) return;
    isHurried = true;
    clearTimeout(mergeTimer);
    mergeTimer = setTimeout(mergeIfQuiet, 0, calls);
  }

  function mergeLater(afterMs: number): void {
    mergeTimer ??= setTimeout(mergeIfQuiet, afterMs, calls);
  }

  function mergeIfQuiet(callsBefore: number): void {
    mergeTimer = undefined;
    isHurried = false;
    if (calls !== callsBefore && !writer.heap.hasUrgentSteps) return mergeLater(mergeMs.quiet);
    if (!merging(() => writer.heap.step())) return;
    mergeLater(mergeMs.pause);
    written({ isCommit: false, isScattered: true });
  }

  /** Returns whether `steps` has done anything, and did not fail. */
  function merging(steps: () => boolean): boolean {
    try {
      const hasRun = steps();
      if (hasRun) solved("merge");
      return hasRun;
    } catch (error) {
      const failure = toStoreError("merge recent commits into the indexes", error);
      // Ends the writer also from within a call that is answered already.
      if (failure.failure === "unknown") throw failure;
      problems.set("merge", failure.message);
      tell();
      mergeLater(retryMs);
      return false;
    }
  }

  function written(write: Written): void {
    commits += 1;
    if (!problems.has("checkpoint") && isCheckpointDue(write)) tidy(() => checkpoint() && !wal.isLong);
    else lookAgain(idleMs.manyBytes);
  }

  function isCheckpointDue({ isCommit, isScattered }: Written): boolean {
    const before = pendingBytes;
    pendingBytes = wal.pendingBytes();
    if (isScattered) scatteredBytes += Math.max(0, pendingBytes - before);
    if (isCommit) acknowledged += 1;
    // Appends that have waited for a transaction in the background do not wait for its checkpoint too.
    const isShortOneDue =
      (isCommit && scatteredBytes >= scattered.bytes && acknowledged >= scattered.commits) ||
      (pendingBytes >= shortCheckpoint.bytes && commits - commitsAtCheckpoint >= shortCheckpoint.commits);
    return pendingBytes >= room.walBytesMax || (writer.heap.passes.load.isLight && isShortOneDue);
  }

  /** Returns whether all of the WAL is copied. */
  function checkpoint(): boolean {
    pendingBytes = wal.checkpoint();
    scatteredBytes = 0;
    acknowledged = 0;
    commitsAtCheckpoint = commits;
    return pendingBytes === 0;
  }

  function lookAgain(afterMs: number): void {
    checkpointTimer ??= setTimeout(whenQuiet, afterMs, commits, afterMs);
  }

  function whenQuiet(commitsBefore: number, waitedMs: number): void {
    checkpointTimer = undefined;
    const pending = wal.pendingBytes();
    const quietMs = pending >= limits.walBytesMax / 8 ? idleMs.manyBytes : idleMs.fewBytes;
    const quietForMs = commits === commitsBefore ? waitedMs : 0;
    // After a short pause the next commits need the length of the file.
    const mayShrink = quietForMs >= idleMs.fewBytes || problems.has("checkpoint");
    if (mayShrink) tidy(() => (pending === 0 || checkpoint()) && wal.shrink());
    else if (quietForMs >= quietMs) tidy(() => checkpoint() && !wal.isLong);
    else lookAgain(quietMs);
  }

  /**
   * Runs one step of the log's upkeep, which returns whether nothing is left to do. Whoever reads the log keeps it from
   * beginning anew, and perhaps no commit comes after they have gone: it looks again by itself.
   */
  function tidy(step: () => boolean): void {
    try {
      if (!step()) lookAgain(retryMs);
      solved("checkpoint");
    } catch (error) {
      problems.set(
        "checkpoint",
        toStoreError("copy the write-ahead log into the ledger file", error).message,
      );
      tell();
      lookAgain(retryMs);
    }
  }

  function discardOrphans(): void {
    orphanTimer = undefined;
    try {
      if (writer.discardOrphans()) orphanTimer = setTimeout(discardOrphans, orphanPauseMs);
      solved("discard");
    } catch (error) {
      problems.set("discard", reasonOf(error));
      tell();
      orphanTimer = setTimeout(discardOrphans, retryMs);
    }
  }

  function solved(name: Chore): void {
    if (problems.delete(name)) tell();
  }

  function tell(): void {
    onProblem(problems.size === 0 ? undefined : [...problems.values()].join("; "));
  }

  return {
    committed: () => afterCall(true),
    wrote: () => afterCall(false),
    repairSoon,
    stop() {
      clearTimeout(checkpointTimer);
      clearTimeout(orphanTimer);
      clearTimeout(mergeTimer);
    },
  };
}
