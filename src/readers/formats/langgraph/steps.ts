/**
 * A step of a graph: a checkpoint, and the writes of the tasks that ran from it.
 *
 * @module
 */

import type { Json } from "../../../core/json-view.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Source } from "../../message.ts";
import type { List } from "./lists.ts";

export interface Step {
  /** That of the checkpoint. Ids sort by time. */
  readonly id: string;
  /** Empty for the root graph, else `node:task|node:task`, with a number for a node's second call of a subgraph. */
  readonly namespace: string;
  /** Missing if it is erased, withheld, or stored after its writes. */
  checkpoint?: Checkpoint;
  /** Without those of bookkeeping. */
  readonly writes: Write[];
  readonly tasks: Set<string>;
}

export interface Checkpoint {
  readonly parent: Step | undefined;
  /** For a subgraph, the step of the enclosing graph that runs it. */
  readonly caller: Step | undefined;
  /** The number of enclosing graphs. */
  readonly depth: number;
  /** LangGraph's `source`: `input`, `loop`, `update` or `fork`. */
  readonly cause: string | undefined;
  /** Counts the graph's steps, also those that are not stored. */
  readonly number: number;
  /** Changes whenever a run is resumed. */
  readonly resumption: string | undefined;
  /** Of the run that has made it. Only in the root graph. */
  readonly labels: Labels | undefined;
  /** By the application's clock. */
  readonly timeNs: bigint;
  readonly storedAtNs: bigint;
  readonly values: readonly Value[];
}

/** What one entry has of one channel. */
export interface Content {
  readonly channel: string;
  readonly source: Source;
  readonly list: List | undefined;
  /** A value that the root graph has or may borrow, as long as that has no messages. */
  readonly raw?: Json | undefined;
  /** Of a shared value: the entries that `list` is made of. */
  readonly shared?: Value | undefined;
}

export interface Value {
  readonly channel: string;
  /** The messages of all pieces. */
  readonly list: List | undefined;
  readonly pieces: readonly Content[];
  readonly lacksPieces: boolean;
}

export interface Write extends Content {
  /** Empty for a piece that no checkpoint names, which counts as a write. */
  readonly task: string;
  /** Such as `~__pregel_pull, NODE`, or `~__pregel_push, INDEX, 0` for a `Send`. Old checkpointers have none. */
  readonly path: string;
  /** A random name, which a copy of the thread keeps. */
  readonly call: string;
  /** True if it comes from a database that has no times of writes. */
  readonly isMoved?: boolean;
  /** The value of an error, an interrupt or its answer. */
  readonly signal?: unknown;
}

export const signals = { error: "__error__", interrupt: "__interrupt__", resume: "__resume__" } as const;
/** The task under which the graph itself writes a `Command` of its caller. */
export const graphTask = "00000000-0000-0000-0000-000000000000";

const nodePrefix = "__pregel_pull, ";

export function nodeOf({ path }: Write): string | undefined {
  const start = path.indexOf("__pregel_");
  return path.startsWith(nodePrefix, start) ? path.slice(start + nodePrefix.length) : undefined;
}

export function sendIndexOf({ path }: Write): number | undefined {
  const index = /^[~\d]*__pregel_push, (\d+)/.exec(path)?.[1];
  return index === undefined ? undefined : Number(index);
}

/** Tells whether the checkpoint before a step is gone. */
export function followsGap({ checkpoint }: Step): boolean {
  return lacksCheckpoint(checkpoint?.parent);
}

/** Tells whether a step is in a subgraph, and the checkpoint from which the root graph ran that is gone. */
export function lacksCaller({ checkpoint }: Step): boolean {
  const caller = checkpoint?.caller;
  if (checkpoint === undefined || caller === undefined) return false;
  return (
    caller.checkpoint === undefined || (caller.checkpoint.depth < checkpoint.depth && lacksCaller(caller))
  );
}

function lacksCheckpoint(step: Step | undefined): boolean {
  return step !== undefined && step.checkpoint === undefined;
}

export function subgraphOf({ namespace }: Step): string | undefined {
  if (namespace === "") return undefined;
  const nodes = namespace.split("|").map((level) => level.split(":", 1)[0] ?? "");
  return nodes.filter((node) => !/^\d*$/.test(node)).join(" › ") || undefined;
}

/** Is empty for a subgraph that keeps its state between runs. */
export function callingTaskOf({ namespace }: Step): string {
  return /:([^:|]+)(?:\|\d+)?$/.exec(namespace)?.[1] ?? "";
}
