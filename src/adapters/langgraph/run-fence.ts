/**
 * Gives each run of a graph its fence. LangGraph begins a run by reading a checkpoint with the run's config, and copies that config
 * for every later call, task and subgraph. So the fence travels in it. The calls to a store have no config, and LangGraph batches them
 * outside the tasks. They find the fence in the async context of the run.
 *
 * A background task that a node starts has that context for good, and LangGraph tells a saver of no run's end. But the saver sees each
 * step end, so the fence lets such a task go once its step is over, unless the run itself has met a deletion.
 *
 * @module
 */

import type { RunnableConfig } from "@langchain/core/runnables";
import { AsyncLocalStorageProviderSingleton } from "@langchain/core/singletons";
import { ERROR, INTERRUPT, type PendingWrite } from "@langchain/langgraph-checkpoint";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { Fence } from "../fence.ts";
import type { Namespace } from "./layout.ts";

interface RunStorage {
  getStore(): RunnableConfig | undefined;
  enterWith(config: RunnableConfig): void;
}

export class RunFence extends Fence {
  readonly #namespace: string;
  /** The steps that began at an earlier checkpoint are over. */
  #newestCheckpointId = "";
  /** No checkpoint follows an interrupt or an error. */
  readonly #stoppedTasks = new Set<unknown>();

  constructor({ ledger, contextId, name }: Namespace, base: bigint) {
    super(ledger, contextId, base);
    this.#namespace = name;
  }

  noteCheckpoint({ name }: Namespace, id: string): void {
    if (name === this.#namespace) this.#newestCheckpointId = id;
  }

  noteWrites(taskId: string, writes: readonly PendingWrite[]): void {
    if (writes.some(([channel]) => channel === INTERRUPT || channel === ERROR))
      this.#stoppedTasks.add(taskId);
  }

  /** Tells whether the code with this config counts as part of the run. */
  binds({ configurable = {} }: RunnableConfig): boolean {
    const beganAt = (configurable["checkpoint_map"] as Record<string, string> | undefined)?.[this.#namespace];
    const isStepOver = beganAt !== undefined && beganAt < this.#newestCheckpointId;
    return this.isClosed || !(isStepOver || this.#stoppedTasks.has(configurable["__pregel_task_id"]));
  }
}

const fenceKey = Symbol("converge-ledger/fence");
let runs: RunStorage | undefined;

/** Call it before the first await of a read, so that the async context is still that of the caller. */
export function enterRun(config: RunnableConfig): void {
  if (!isOfRun(config)) return;
  // LangChain has the AsyncLocalStorage of this runtime, or a stand-in. That of workerd throws in `enterWith`.
  runs ??= new (AsyncLocalStorageProviderSingleton.getInstance().constructor as new () => RunStorage)();
  unlessThrown(() => runs?.enterWith(config));
}

/** `base` is the sequence of the checkpoint that was read, or 0. A subgraph keeps the fence of its parent. */
export function beginRun(config: RunnableConfig, namespace: Namespace, base: bigint): void {
  if (!isOfRun(config)) return;
  const ofParent = namespace.name === "" ? undefined : fenceOf(config, namespace.contextId);
  const fence = ofParent?.binds(config) ? ofParent : new RunFence(namespace, base);
  Reflect.set(config.configurable ?? {}, fenceKey, fence);
}

export function fenceOf(config: RunnableConfig, contextId: string): RunFence | undefined {
  const fence = fenceIn(config);
  return fence?.contextId === contextId ? fence : undefined;
}

/** Returns the fence of the run that the caller is part of. */
export function currentFence(): Fence | undefined {
  const task = (AsyncLocalStorageProviderSingleton.getRunnableConfig() ?? {}) as RunnableConfig;
  const [ofTask, ofRun] = [fenceIn(task), fenceIn(runs?.getStore())];
  if (ofTask?.binds(task)) return ofTask;
  return ofRun === ofTask ? undefined : ofRun;
}

/** LangGraph gives each run both. A program that calls the saver itself may store what it has read before a deletion. */
export function isOfRun({ recursionLimit, signal }: RunnableConfig): boolean {
  return recursionLimit !== undefined && signal !== undefined;
}

function fenceIn(config: RunnableConfig | undefined): RunFence | undefined {
  return Reflect.get(config?.configurable ?? {}, fenceKey) as RunFence | undefined;
}
