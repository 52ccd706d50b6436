/**
 * A `DeltaChannel` is rebuilt from the writes of earlier checkpoints, back to one that has its value. An erased entry has no key, so
 * any erasure in that part of the thread may have removed a write. Only `prune` is known to spare the writes of the checkpoints that
 * it keeps.
 *
 * @module
 */

import { erasedRangeOf, isErasureRecord } from "../erase.ts";
import { isLateWriteRecord } from "../fence.ts";
import { idOfEntry } from "./checkpoints.ts";
import type { Namespace } from "./layout.ts";
import { isPruneRecord } from "./prune-record.ts";
import { parentIdOf, type Step, type Steps } from "./steps.ts";
import { needsParent, readStored } from "./stored.ts";

export interface Ancestor {
  readonly step: Step;
  /** Those that need its writes. */
  readonly channels: readonly string[];
  /** Those that begin with its value. */
  readonly seeded: readonly string[];
}

export interface Line {
  readonly target: Step;
  readonly channels: readonly string[];
  /** The parent first. */
  readonly ancestors: readonly Ancestor[];
}

/** Throws if an erasure reaches into the history of a line's channels. */
export async function checkHistory(namespace: Namespace, steps: Steps, line: Line): Promise<void> {
  const { target, channels, ancestors } = line;
  if (parentIdOf(target) === "" || !(await steps.hasErasures())) return;
  const earlier = ancestors.map(({ step }) => step);
  const bound = await steps.startOfWrites(earlier.at(-1) ?? target);
  const start = steps.firstSequenceOf(earlier, bound.start);
  // If an ancestor is missing, the history may have had earlier entries.
  let isOpen = bound.endedBy === "gap";
  const isCut = isOpen && (await needsMissingParent(namespace, line));
  for await (const record of steps.erasures()) {
    if (record.sequence < start && !isOpen) return;
    if (!isErasureRecord(record) || isLateWriteRecord(record)) continue;
    const { from, to } = erasedRangeOf(record);
    if (isPruneRecord(record)) {
      // `prune` erases a checkpoint before its writes, so a line with all its checkpoints is whole.
      if (isCut || (await needsCheckpointIn(namespace, line, from, to)))
        throw prunedHistory(namespace, idOfEntry(target.checkpoint), channels);
      isOpen = false;
    } else if (isOpen || to >= start)
      throw new Error(
        `the history of channel ${channels.join(", ")} may need entries ${from} to ${to} of ${namespace.contextId}, which are erased: call deleteThread to begin the thread again`,
      );
  }
}

/** Throws if a prune may have erased a checkpoint after the caller has read it. */
export async function checkMissing(
  namespace: Namespace,
  steps: Steps,
  checkpointId: string,
  channels: readonly string[],
): Promise<void> {
  for await (const record of steps.erasures()) {
    if (isPruneRecord(record)) throw prunedHistory(namespace, checkpointId, channels);
    if (isErasureRecord(record)) return;
  }
}

async function needsMissingParent(namespace: Namespace, line: Line): Promise<boolean> {
  const { step = line.target, channels = line.channels } = line.ancestors.at(-1) ?? {};
  return needsParent(await readStored(namespace, step.checkpoint), channels);
}

/** A prune that runs during the read can name checkpoints that were still found. */
async function needsCheckpointIn(
  namespace: Namespace,
  line: Line,
  from: number,
  to: number,
): Promise<boolean> {
  let child = line.target;
  for (const { step, channels } of line.ancestors) {
    const { sequence } = step.checkpoint;
    if (sequence >= from && sequence <= to)
      return needsParent(await readStored(namespace, child.checkpoint), channels);
    child = step;
  }
  return false;
}

function prunedHistory({ contextId }: Namespace, checkpointId: string, channels: readonly string[]): Error {
  return new Error(
    `the history of channel ${channels.join(", ")} at checkpoint ${checkpointId} of ${contextId} was pruned: continue from a checkpoint that was kept`,
  );
}
