/**
 * Reads the entry of a checkpoint.
 *
 * @module
 */

import type { Checkpoint, CheckpointMetadata } from "@langchain/langgraph-checkpoint";
import type { LedgerEntry } from "../../client/index.ts";
import { isObject } from "../json.ts";
import { idOfEntry } from "./checkpoints.ts";
import { type Thread, valueOf } from "./layout.ts";
import { piecesMax } from "./pieces.ts";

/** The payload of a checkpoint's entry. */
export interface Stored {
  readonly thread_id: string;
  readonly checkpoint_ns: string;
  /** With the small values. */
  readonly checkpoint: Checkpoint;
  readonly metadata: CheckpointMetadata;
  /** The keys of the other values, by channel. */
  readonly values: Record<string, readonly string[]>;
  /** Python reads the numbers that the checkpoint has as versions as text. A child inherits this. */
  readonly text_versions?: boolean;
}

/** Throws for a malformed entry, and for one in which an earlier version of the saver has stored the serializer's placeholder. */
export async function readStored(thread: Thread, entry: LedgerEntry): Promise<Stored> {
  const stored = await valueOf(thread, entry);
  if (isStored(stored)) return stored;
  const parentId = entry.metadata["parent"];
  const goBack = parentId === undefined ? "" : `run the graph from checkpoint_id ${parentId}, or `;
  const fault =
    typeof stored === "string"
      ? `checkpoint ${idOfEntry(entry)} of ${thread.contextId} was stored without its values, because one of them could not be serialized`
      : `entry ${entry.sequence} of ${thread.contextId} is not a checkpoint`;
  throw new Error(`${fault}: ${goBack}call deleteThread`);
}

function isStored(stored: unknown): stored is Stored {
  if (!isObject(stored)) return false;
  // `put` accepts undefined metadata, which a tuple that is copied from another saver may have.
  const { checkpoint_ns, checkpoint, metadata = {}, values } = stored;
  if (typeof checkpoint_ns !== "string" || !isObject(metadata) || !isObject(checkpoint)) return false;
  if (!isObject(checkpoint["channel_values"]) || !isObject(checkpoint["channel_versions"])) return false;
  if (!isObject(values)) return false;
  const lists = Object.values(values);
  if (!lists.every((keys) => Array.isArray(keys) && keys.length > 0 && keys.length <= piecesMax))
    return false;
  // A key that is named again would multiply the memory that its entry takes.
  const named = lists.flat();
  return new Set(named.filter((key) => typeof key === "string")).size === named.length;
}

export function hasValue({ checkpoint, values }: Stored, channel: string): boolean {
  return Object.hasOwn(checkpoint.channel_values, channel) || Object.hasOwn(values, channel);
}

export function hasVersion({ checkpoint }: Stored, channel: string): boolean {
  return Object.hasOwn(checkpoint.channel_versions, channel);
}

/** LangGraph counts the steps of every `DeltaChannel` that has no snapshot in the checkpoint. */
export function deltaChannelsOf({ metadata }: Stored): string[] {
  return Object.keys(metadata?.counters_since_delta_snapshot ?? {});
}

/** Tells if one of the channels has been written to, and has no value in the checkpoint. */
export function needsParent(stored: Stored, channels: readonly string[] = deltaChannelsOf(stored)): boolean {
  return channels.some((channel) => hasVersion(stored, channel) && !hasValue(stored, channel));
}
