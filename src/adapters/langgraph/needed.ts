/**
 * The entries that reading some checkpoints needs: their own, their values and writes, and the ancestors from which a `DeltaChannel`
 * is rebuilt.
 *
 * @module
 */

import type { LedgerEntry } from "../../client/index.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { parseObject } from "../json.ts";
import { idOf } from "../names.ts";
import { userMetadataName } from "../user.ts";
import { isErased } from "./checkpoints.ts";
import { keepsState, keyOf, sendsChannel, stepRecordKey } from "./layout.ts";
import type { Outline, OutlineEntry } from "./outline.ts";
import { parseSharedValue, sharedType } from "./shared-value.ts";
import { deltaChannelsOf, hasValue, hasVersion, readStored, type Stored } from "./stored.ts";

/** A checkpoint that is to be kept needs an erased entry. */
export class IncompleteCheckpointError extends Error {
  constructor({ thread }: Outline, { checkpointId }: OutlineEntry, missing: string) {
    super(
      `${thread.contextId} cannot be pruned: checkpoint ${checkpointId} needs ${missing}, which is erased: run the graph from an earlier checkpoint_id, or call deleteThread`,
    );
  }
}

export class NeededEntries {
  readonly #outline: Outline;
  /** Of checkpoints, which share their key. */
  readonly #sequences = new Set<bigint>();
  readonly #keys = new Set([stepRecordKey]);
  /** Sequences of checkpoints, each with a channel whose history up to that checkpoint is kept. */
  readonly #histories = new Set<string>();
  /** The ids before which a run from a kept checkpoint looks for the states of subgraphs. */
  readonly #replayBounds = new Set<string>();
  readonly #stored = new Map<OutlineEntry, Stored>();

  constructor(outline: Outline) {
    this.#outline = outline;
  }

  has({ sequence, key }: OutlineEntry): boolean {
    return this.#sequences.has(sequence) || this.#keys.has(key);
  }

  /** Returns false if the checkpoint has been erased since the outline was read, as by another prune. */
  async add(checkpoint: OutlineEntry): Promise<boolean> {
    try {
      await this.#addWithAncestors(checkpoint);
      return true;
    } catch (error) {
      if (await isErased(this.#outline.thread, checkpoint)) return false;
      throw error;
    }
  }

  /** Keeps the pieces that a write names. A malformed write cannot be read with them either. */
  async addPiecesOf(write: OutlineEntry): Promise<void> {
    if (write.metadata["type"] !== sharedType) return;
    const { thread } = this.#outline;
    const entry = await this.#entryOf(write);
    if (entry === undefined) return;
    try {
      const payload = parseObject(await thread.ledger.read(thread.contextId, entry).bytes());
      const lists = unlessThrown(() => parseSharedValue(payload).lists) ?? [];
      for (const key of lists.flatMap(({ keys }) => keys)) this.#keys.add(key);
    } catch (error) {
      // Another prune may have erased a large write and its parts.
      if (!(await isErased(thread, write))) throw error;
    }
  }

  /** Keeps the last mark of each user, whose words may be in a checkpoint that names nobody or somebody else. */
  addUsers(): void {
    const keys = new Map<string, string>();
    for (const { kind, key, metadata } of this.#outline.entries) {
      const user = metadata[userMetadataName];
      if (kind === "id" && user !== undefined) keys.set(user, key);
    }
    for (const key of keys.values()) this.#keys.add(key);
  }

  /** Call it once a newer record is stored. */
  dropStepRecords(): void {
    this.#keys.delete(stepRecordKey);
  }

  /**
   * A run from a checkpoint gives a subgraph with `checkpointer: true` its last state before that checkpoint. Keeps that state for each
   * kept checkpoint of the root graph, and the next one, whose parent shows that none between them is missing.
   */
  async addSubgraphStates(): Promise<void> {
    const { namespaces } = this.#outline;
    for (const [name, { checkpoints }] of namespaces) {
      if (!keepsState(idOf(name) ?? name)) continue;
      const ids = [...checkpoints.keys()].toSorted();
      let next = 0;
      for (const bound of [...this.#replayBounds].toSorted()) {
        while (next < ids.length && (ids[next] ?? "") < bound) next += 1;
        for (const id of ids.slice(Math.max(next - 1, 0), next + 1))
          await this.addIfComplete(checkpoints.get(id) as OutlineEntry);
      }
    }
  }

  /** Returns false if the checkpoint, or anything that it needs, is erased. */
  async addIfComplete(checkpoint: OutlineEntry): Promise<boolean> {
    try {
      return await this.add(checkpoint);
    } catch (error) {
      if (error instanceof IncompleteCheckpointError) return false;
      throw error;
    }
  }

  /** The number of checkpoints. */
  get size(): number {
    return this.#sequences.size;
  }

  async #addWithAncestors(checkpoint: OutlineEntry): Promise<void> {
    const { checkpoints, firstWriteIds } = this.#outline.namespaceOf(checkpoint);
    let entry = checkpoint;
    let stored = await this.#addOne(entry);
    let channels = deltaChannelsOf(stored);
    for (;;) {
      const { sequence, checkpointId, metadata } = entry;
      const child = stored;
      // Older versions of LangGraph can write to a channel without giving it a version.
      const isWritten = (channel: string): boolean =>
        hasVersion(child, channel) || (firstWriteIds.get(channel) ?? checkpointId) < checkpointId;
      channels = channels.filter(
        (channel) =>
          !hasValue(child, channel) && isWritten(channel) && !this.#histories.has(`${sequence} ${channel}`),
      );
      const parentId = metadata["parent"];
      if (channels.length === 0 || parentId === undefined) return;
      for (const channel of channels) this.#histories.add(`${sequence} ${channel}`);
      const parent = checkpoints.get(parentId);
      if (parent === undefined) {
        if (!channels.some((channel) => hasVersion(child, channel))) return;
        throw new IncompleteCheckpointError(this.#outline, checkpoint, `its ancestor ${parentId}`);
      }
      entry = parent;
      stored = await this.#addOne(entry);
    }
  }

  async #addOne(entry: OutlineEntry): Promise<Stored> {
    const stored = this.#stored.get(entry) ?? (await this.#read(entry));
    this.#stored.set(entry, stored);
    const namespace = { ...this.#outline.thread, name: entry.namespace };
    this.#sequences.add(entry.sequence);
    for (const kind of ["id", "write"] as const)
      this.#keys.add(await keyOf(kind, namespace, entry.checkpointId));
    for (const key of Object.values(stored.values).flat()) {
      if (!this.#outline.keys.has(key))
        throw new IncompleteCheckpointError(this.#outline, entry, `the entry ${key}`);
      this.#keys.add(key);
    }
    const parentId = entry.metadata["parent"];
    if (entry.namespace === "") {
      this.#replayBounds.add(entry.checkpointId);
      // LangGraph replays an update or a fork from its parent.
      const isCopy = ["update", "fork"].includes(stored.metadata?.source);
      if (isCopy && parentId !== undefined) this.#replayBounds.add(parentId);
    }
    // Before format 4, what was sent to nodes was kept only among the writes of the parent.
    const hasSends = this.#outline.namespaceOf(entry).firstWriteIds.has(sendsChannel);
    if (stored.checkpoint.v < 4 && parentId !== undefined && hasSends)
      this.#keys.add(await keyOf("write", namespace, parentId));
    return stored;
  }

  async #read(checkpoint: OutlineEntry): Promise<Stored> {
    const entry = await this.#entryOf(checkpoint);
    if (entry !== undefined) return await readStored(this.#outline.thread, entry);
    throw new IncompleteCheckpointError(this.#outline, checkpoint, `entry ${checkpoint.sequence}`);
  }

  /** Returns undefined if it has been erased since the outline was read. */
  async #entryOf({ sequence, key }: OutlineEntry): Promise<LedgerEntry | undefined> {
    const { ledger, contextId } = this.#outline.thread;
    for await (const entry of ledger.get(contextId, { key, after: sequence - 1n, before: sequence + 1n }))
      return entry;
    return undefined;
  }
}
