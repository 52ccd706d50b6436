import { Annotation, DeltaChannel, START, StateGraph } from "@langchain/langgraph";
import {
  type BaseCheckpointSaver,
  type CheckpointMetadata,
  emptyCheckpoint,
} from "@langchain/langgraph-checkpoint";
import { isErasureRecord } from "../../../src/adapters/erase.ts";
import type { LedgerClient, LedgerEntry } from "../../../src/client/index.ts";
import { chatGraph, onThread } from "./graphs.ts";

export const loop: CheckpointMetadata = { source: "loop", step: 0, parents: {} };
export const checkpointWith = (id: string, channel_values: Record<string, unknown> = {}) => ({
  ...emptyCheckpoint(),
  id,
  channel_values,
});
export const say = (content: string) => ({ messages: [{ role: "user", content }] });
/** Too large for the entry of a checkpoint. */
export const long = (text: string): string => `${text} `.padEnd(300, ".");

export async function chat(saver: BaseCheckpointSaver, thread: string, turns: number): Promise<string[]> {
  const said = Array.from({ length: turns }, (_, turn) => long(`turn ${turn}`));
  const graph = chatGraph(saver);
  for (const text of said) await graph.invoke(say(text), onThread(thread));
  return said.flatMap((text) => [text, `about ${text}`]);
}

export async function textsOf(saver: BaseCheckpointSaver, thread: string): Promise<string[]> {
  const { values } = await chatGraph(saver).getState(onThread(thread));
  return (values as { messages?: { text: string }[] }).messages?.map(({ text }) => text) ?? [];
}

/** Adds its input to `orders`, and to `returns` if it is negative. */
export function ordersGraph(checkpointer: BaseCheckpointSaver, snapshotFrequency: number) {
  const reducer = (all: number[], writes: number[][]): number[] => [...all, ...writes.flat()];
  const delta = () => new DeltaChannel<number[], number[]>(reducer, { snapshotFrequency });
  return new StateGraph(Annotation.Root({ order: Annotation<number>(), orders: delta, returns: delta }))
    .addNode("book", ({ order }) => ({ orders: [order], ...(order < 0 ? { returns: [order] } : {}) }))
    .addEdge(START, "book")
    .compile({ checkpointer });
}

export async function liveEntries(ledger: LedgerClient, thread: string): Promise<LedgerEntry[]> {
  const entries = await Array.fromAsync(ledger.get(`langgraph/${thread}`));
  return entries.filter((entry) => entry.erased === undefined && !isErasureRecord(entry));
}

/** Returns a client that waits for `before` ahead of each erasure, with the number of that erasure from 0. */
export function beforeErasures(ledger: LedgerClient, before: (at: number) => unknown): LedgerClient {
  let count = 0;
  return {
    ...ledger,
    async erase(...given) {
      await before(count++);
      return await ledger.erase(...given);
    },
  };
}
