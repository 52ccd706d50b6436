/**
 * Refuses runs on a history that is gone. LangGraph would begin them on an empty state, which would then be the newest.
 *
 * @module
 */

import type { RunnableConfig } from "@langchain/core/runnables";
import { eraseLateWrites } from "../fence.ts";
import { nameOf } from "../names.ts";
import { findCheckpoint, greatestId, lastCheckpoints } from "./checkpoints.ts";
import { keepsState, type Namespace, type Thread } from "./layout.ts";
import { NeededEntries } from "./needed.ts";
import { Outline } from "./outline.ts";
import { isPruneRecord } from "./prune-record.ts";
import { Recent } from "./recent.ts";
import type { Stored } from "./stored.ts";
import { erasuresOf } from "./stranded.ts";

export function missingCheckpoint({ contextId }: Thread, id: string): Error {
  return new Error(
    `${contextId} has no checkpoint ${id}; it may be pruned: leave out checkpoint_id to continue the thread, or take one from getStateHistory`,
  );
}

/** LangGraph reads the checkpoint for `updateState` just as for `getState`, so only the write that follows can be refused. */
export class MissingCheckpoints {
  readonly #known = new Recent<"not found" | "refused">(10_000);

  noteNotFound(namespace: Namespace, id: string): void {
    const place = placeOf(namespace, id);
    this.#known.set(place, this.#known.get(place) ?? "not found");
  }

  noteFound(namespace: Namespace, id: string): void {
    this.#known.delete(placeOf(namespace, id));
  }

  /** Throws for a checkpoint that begins again at a missing one. A copy of a history may store a child before its parent. */
  checkParent(namespace: Namespace, parentId: string, whole: Omit<Stored, "values">): void {
    const known = this.#known.get(placeOf(namespace, parentId));
    if (known === undefined) return;
    const { source, step } = { ...whole.metadata };
    if (known === "refused" || (source !== "loop" && step <= 0)) this.#refuse(namespace, parentId, whole);
  }

  /**
   * Takes a checkpoint that was just appended, and whose `DeltaChannel`s need its parent. Erases it and throws if a prune that has not
   * seen it takes their history. `after` is the parent's sequence, or 0.
   */
  async checkAncestors(
    namespace: Namespace,
    parentId: string,
    stored: Stored,
    { after, sequence }: { readonly after: bigint; readonly sequence: bigint },
  ): Promise<void> {
    for await (const record of erasuresOf(namespace, after)) {
      if (record.sequence > sequence || !isPruneRecord(record)) continue;
      if (await outlastsPrune(namespace, parentId, record.sequence)) return;
      // Without the right to erase, it stays stranded.
      await eraseLateWrites(namespace.ledger, namespace.contextId, [sequence]).catch(() => {});
      this.#refuse(namespace, parentId, stored);
    }
  }

  /** A run goes on after a failed write, so the checkpoints that follow are refused too. */
  #refuse(namespace: Namespace, parentId: string, { checkpoint }: Omit<Stored, "values">): never {
    this.#known.set(placeOf(namespace, checkpoint.id), "refused");
    throw missingCheckpoint(namespace, parentId);
  }
}

/** Tells if a checkpoint and its history are spared by the prune with this record, which may still be erasing. */
async function outlastsPrune(namespace: Namespace, id: string, record: bigint): Promise<boolean> {
  if (greatestId(await lastCheckpoints(namespace, record)) === id) return true;
  const entry = await findCheckpoint(namespace, id);
  if (entry === undefined || entry.sequence > record) return entry !== undefined;
  const outline = new Outline(namespace);
  await outline.readOn(record);
  const needed = new NeededEntries(outline);
  for (const { newest } of outline.namespaces.values()) if (newest) await needed.addIfComplete(newest);
  await needed.addSubgraphStates();
  const { size } = needed;
  const checkpoint = outline.namespaces.get(namespace.name)?.checkpoints.get(id);
  return checkpoint !== undefined && (await needed.addIfComplete(checkpoint)) && needed.size === size;
}

/** Throws if a run names a missing checkpoint of a subgraph, before its root graph stores anything. */
export async function checkSubgraphCheckpoints(
  thread: Thread,
  { configurable }: RunnableConfig,
): Promise<void> {
  const ids = (configurable?.["checkpoint_map"] ?? {}) as Record<string, string>;
  for (const [checkpointNs, id] of Object.entries(ids)) {
    if (checkpointNs === "" || !id) continue;
    if (!(await findCheckpoint({ ...thread, name: await nameOf(checkpointNs) }, id)))
      throw missingCheckpoint(thread, id);
  }
}

/** Tells if a list is LangGraph's search for the state that a subgraph had before the checkpoint of a run. */
export function isSubgraphReplay({ configurable = {} }: RunnableConfig): boolean {
  return (
    Boolean(configurable["__pregel_replay_state"]) && keepsState(String(configurable["checkpoint_ns"] ?? ""))
  );
}

/** Takes the parent of the subgraph's first checkpoint after that of the run, and the id of the state that was found. */
export function checkSubgraphState(thread: Thread, laterParentId: string, foundId: string): void {
  if (laterParentId > foundId)
    throw new Error(
      `${thread.contextId} has no checkpoint ${laterParentId}, which a subgraph needs; it may be pruned: leave out checkpoint_id to continue the thread`,
    );
}

function placeOf({ contextId, name }: Namespace, id: string): string {
  return `${contextId} ${name} ${id}`;
}
