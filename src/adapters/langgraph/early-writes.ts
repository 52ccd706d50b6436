/**
 * Finds writes that were stored before the range that a history has read. A run reads a checkpoint before it writes, so only the
 * oldest run of a history can have any. Its checkpoints tell how many tasks each of its steps had.
 *
 * @module
 */

import { INTERRUPT, TASKS } from "@langchain/langgraph-checkpoint";
import type { LedgerEntry } from "../../client/index.ts";
import { isObject } from "../json.ts";
import type { Namespace } from "./layout.ts";
import type { Step, Steps } from "./steps.ts";
import { readStored } from "./stored.ts";

const nullTask = "00000000-0000-0000-0000-000000000000";
const sourcesOfNewRuns: ReadonlySet<unknown> = new Set(["input", "update", "fork"]);

/** `line` is a checkpoint and the ancestors whose writes it needs, the parent first. */
export async function completeWrites(
  namespace: Namespace,
  steps: Steps,
  line: readonly Step[],
): Promise<void> {
  const unread = new Set(line.filter((step) => step.writesReadBy === undefined));
  await steps.fetchWrites(line);
  const [oldest, ...children] = line.toReversed();
  if (oldest === undefined || !line.slice(1).some((step) => steps.mayLackWrites(step))) return;
  let step = oldest;
  let sends = 0;
  for (const child of children) {
    child.origin ??= await readOrigin(namespace, step, child);
    const { origin } = child;
    // Nothing tells the number of tasks at the two ends of the run.
    const isUnknown = unread.has(step) && (step === oldest || origin === "new run");
    const lacksTasks = origin !== "new run" && taskCount(steps.writesOf(step)) < Math.max(1, origin + sends);
    if ((isUnknown || lacksTasks) && steps.mayLackWrites(step)) await steps.fetchByKey(step);
    if (origin === "new run") return;
    sends = steps.writesOf(step).filter(({ metadata }) => metadata["channel"] === TASKS).length;
    step = child;
  }
}

async function readOrigin(namespace: Namespace, parent: Step, child: Step): Promise<number | "new run"> {
  const before = await readStored(namespace, parent.checkpoint);
  const after = await readStored(namespace, child.checkpoint);
  const { step, source } = membersOf(after.metadata);
  // With the durability `exit`, a run stores only its last checkpoint.
  const skipsSteps = Number(step) > Number(membersOf(before.metadata)["step"]) + 1;
  if (skipsSteps || sourcesOfNewRuns.has(source)) return "new run";
  const earlier = membersOf(before.checkpoint.versions_seen);
  return Object.entries(membersOf(after.checkpoint.versions_seen)).filter(
    ([node, seen]) => node !== INTERRUPT && JSON.stringify(seen) !== JSON.stringify(earlier[node] ?? {}),
  ).length;
}

function membersOf(stored: unknown): Readonly<Record<string, unknown>> {
  return isObject(stored) ? stored : {};
}

/** Counts the nodes whose first write is known. Their other writes follow that one. */
function taskCount(writes: readonly LedgerEntry[]): number {
  const first = writes.filter(
    ({ metadata: { idx, channel, task } }) => idx === "0" && channel !== "__return__" && task !== nullTask,
  );
  return new Set(first.map(({ metadata }) => metadata["task"])).size;
}
