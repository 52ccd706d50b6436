/**
 * The keys of a thread's context, and how a serialized value becomes an entry.
 *
 * @module
 */

import type { LedgerClient, LedgerEntry, NewValue } from "../../client/index.ts";
import { nameOf } from "../names.ts";
import type { Serializer } from "./serialize.ts";

/** A thread, and what reads and writes it. */
export interface Thread {
  readonly ledger: LedgerClient;
  readonly serde: Serializer;
  readonly contextId: string;
  /** Whether a list may name the pieces of other namespaces and channels. */
  readonly sharesLists?: boolean;
}

/** The checkpoints of one graph in a thread: the root graph, or one run of a subgraph. */
export interface Namespace extends Thread {
  /** `checkpoint_ns` as a part of keys. */
  readonly name: string;
}

export const checkpointKeyPrefix = "checkpoint:";
/** The key of the record in which a prune keeps the times and tokens of the steps that it erases. */
export const stepRecordKey = "pruned-steps";
/** LangGraph's `TASKS`, for the modules that the executable bundles without LangGraph. */
export const sendsChannel = "__pregel_tasks";

export function checkpointKey({ name }: Namespace): string {
  return checkpointKeyPrefix + name;
}

/** Tells if a `checkpoint_ns` is that of a subgraph with `checkpointer: true`. That of any other has the id of its task. */
export function keepsState(checkpointNs: string): boolean {
  return checkpointNs !== "" && !checkpointNs.includes(":");
}

/** The key of what belongs to one checkpoint, or with `value` to one channel. */
export async function keyOf(
  kind: "id" | "write" | "value",
  { name }: Namespace,
  id: string,
): Promise<string> {
  return `${kind}:${name}:${await nameOf(id)}`;
}

export function entryOf(
  key: string,
  [type, payload]: readonly [type: string, payload: Uint8Array],
  metadata: Readonly<Record<string, string>> = {},
): NewValue {
  // Lists and objects are recognised as JSON without this.
  const isScalar = payload[0] !== 0x5b && payload[0] !== 0x7b;
  const told = type !== "json" ? { type } : isScalar ? { "content-type": "application/json" } : {};
  return { key, payload, metadata: { ...metadata, ...told } };
}

export function typeOf({ metadata }: LedgerEntry): string {
  return metadata["type"] ?? "json";
}

export async function valueOf({ ledger, serde, contextId }: Thread, entry: LedgerEntry): Promise<unknown> {
  return await serde.loadsTyped(typeOf(entry), await ledger.read(contextId, entry).bytes());
}

export function randomName(): string {
  // Runtimes draw the bytes of many UUIDs at once. These 64 bits of one are all random.
  const uuid = crypto.randomUUID();
  return BigInt(`0x${uuid.slice(0, 4)}${uuid.slice(-12)}`).toString(36);
}
