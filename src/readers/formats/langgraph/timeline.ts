/**
 * Puts the checkpoints and writes of a thread into the order in which they happened, and dates them. The order and the times of the
 * entries do not tell that: LangGraph stores in the background, and a thread may have been moved or copied.
 *
 * @module
 */

import {
  callingTaskOf,
  type Checkpoint,
  followsGap,
  graphTask,
  nodeOf,
  signals,
  type Step,
  type Write,
} from "./steps.ts";
import { functional } from "./values.ts";

/** A write, or without one the beginning of a step. */
export interface Event {
  readonly step: Step;
  readonly write?: Write;
  /** The step that first took over the writes of `step`. The last event gets it when the thread grows. */
  next: Step | undefined;
  /** The outermost step around it. */
  readonly outer: Step;
  /** The last step of the subgraph that the write's task has run. */
  readonly inner?: Step | undefined;
  /** Names the abandoned branch that it is on. */
  readonly branch: Step | undefined;
}

/** Deeper subgraphs are ordered by their ids alone. */
const depthMax = 32;
/** A running graph stores its entries within this time. */
const storingNsMax = 60_000_000_000n;
/** With `durability="exit"`, one checkpoint has the writes of a whole run. Their tasks' ids begin with the number of their step. */
const stepInTaskId = /^(?:0000\d{4}|ffffffff-\w{4}-\w{4})/;

export class Timeline {
  readonly events: Event[] = [];
  /** The root graph's step with the newest checkpoint. */
  readonly newest: Step | undefined;
  readonly #children: Map<Step | undefined, Step[]>;
  readonly #called: Map<Step | undefined, Step[]>;
  readonly #branches = new Map<Step | undefined, Step>();

  constructor(unsorted: readonly Step[]) {
    const steps = unsorted.toSorted((a, b) => compare(a.id, b.id));
    this.#children = Map.groupBy(steps, ({ checkpoint }) => checkpoint?.parent);
    this.#called = Map.groupBy(steps, callerOf);
    const roots = steps.filter(({ namespace, checkpoint }) => namespace === "" && checkpoint !== undefined);
    this.newest = roots.at(-1);
    this.#findBranches(roots);
    for (const step of this.#called.get(undefined) ?? []) this.#add(step, step, this.#branches.get(step));
  }

  #findBranches(roots: readonly Step[]): void {
    const ancestors = new Set<Step>();
    for (let step = this.newest; step?.checkpoint && !ancestors.has(step); step = step.checkpoint.parent)
      ancestors.add(step);
    // Nothing is known of the steps before a gap in the ancestry.
    const oldestId = [...ancestors].at(-1)?.id ?? "";
    for (const step of roots) {
      if (ancestors.has(step) || step.id < oldestId) continue;
      const parent = step.checkpoint?.parent;
      const continued = this.#children.get(parent)?.[0] === step ? this.#branches.get(parent) : undefined;
      this.#branches.set(step, continued ?? step);
    }
  }

  #add(step: Step, outer: Step, branch: Step | undefined): void {
    const next = this.#children.get(step)?.[0];
    this.events.push({ step, next, outer, branch });
    // Where a thread forks, the stored writes are those that led to the first branch.
    const writesBranch = branch ?? this.#branches.get(next);
    const called = this.#called.get(step);
    if (called === undefined) {
      for (const write of orderedWrites(step))
        this.events.push({ step, write, next, outer, branch: writesBranch });
      return;
    }
    const runs = Map.groupBy(called, callingTaskOf);
    const addRun = (task: string): void => {
      for (const inner of runs.get(task) ?? [])
        this.#add(inner, outer, next !== undefined && inner.id < next.id ? writesBranch : branch);
    };
    const added = new Set([""]);
    addRun("");
    for (const write of orderedWrites(step)) {
      if (!added.has(write.task)) addRun(write.task);
      added.add(write.task);
      this.events.push({
        step,
        write,
        next,
        outer,
        inner: runs.get(write.task)?.at(-1),
        branch: writesBranch,
      });
    }
    for (const task of runs.keys()) if (!added.has(task)) addRun(task);
  }
}

/** Tells whether a write is the input of a run. */
export function isInput({ step, write }: Event): boolean {
  if (write === undefined || write.channel.startsWith("__")) return false;
  return write.path === "" ? step.checkpoint?.cause === "input" : nodeOf(write) === "__start__";
}

/** A write has the time of its entry, unless the checkpoints around it contradict that. */
export function timeOf(event: Event): bigint | undefined {
  const {
    step: { checkpoint },
    write,
    next,
  } = event;
  if (write === undefined || checkpoint === undefined) return write?.source.timeNs ?? checkpoint?.timeNs;
  const [startNs, storedNs] = [checkpoint.timeNs, write.source.timeNs];
  if (storedNs < startNs || (checkpoint.cause === "input" && isInput(event))) return startNs;
  const end = next?.checkpoint;
  if (end === undefined) {
    const wasMoved =
      checkpoint.storedAtNs - startNs > storingNsMax && storedNs - checkpoint.storedAtNs < storingNsMax;
    return write.isMoved === true || wasMoved ? startNs : storedNs;
  }
  if (storedNs <= end.timeNs) return storedNs;
  const isUndated = write.isMoved === true || storedNs - end.timeNs > storingNsMax;
  return isUndated && precedesPause(event.step, write, end) ? startNs : end.timeNs;
}

/** After a run has stopped, days may pass until the next checkpoint. */
function precedesPause({ writes }: Step, write: Write, end: Checkpoint): boolean {
  const isStop = ({ channel }: Write): boolean => channel === signals.interrupt || channel === signals.error;
  if (isStop(write) || end.cause === "input") return true;
  if (!write.path.includes("__pregel_")) return false;
  const stops = writes.filter(isStop);
  return end.cause !== "loop" || (stops.length > 0 && stops.every(({ task }) => task !== write.task));
}

/** Tells whether an event is a state that has the messages of erased steps. */
export function isSurviving({ step, write }: Event): boolean {
  return write === undefined ? followsGap(step) : write.task === "";
}

/** Returns the duration of a write's task, if nothing else lies between two checkpoints. */
export function durationMsOf({ step: { checkpoint: start, tasks }, next }: Event): number | undefined {
  const end = next?.checkpoint;
  if (start === undefined || end?.cause !== "loop" || end.timeNs < start.timeNs) return undefined;
  const isAlone = tasks.size === 1 && end.number === start.number + 1 && end.resumption === start.resumption;
  return isAlone ? Math.round(Number(end.timeNs - start.timeNs) / 1e6) : undefined;
}

function callerOf({ checkpoint }: Step): Step | undefined {
  if (checkpoint === undefined || checkpoint.depth > depthMax) return undefined;
  return (checkpoint.caller?.checkpoint?.depth ?? 0) < checkpoint.depth ? checkpoint.caller : undefined;
}

/** LangGraph applies writes in the order of their tasks' paths. Around an interrupt or an error, the order in time counts. */
function orderedWrites({ writes }: Step): readonly Write[] {
  if (writes.length < 2) return writes;
  const firstSignal = writes.find(({ signal }) => signal !== undefined);
  // A move has lost the order in time if an answer stands before its interrupt.
  const isInTimeOrder = firstSignal !== undefined && firstSignal.channel !== signals.resume;
  const early: string[] = [signals.interrupt, signals.resume, signals.error, functional.task];
  const keyOf = ({ channel, task, path }: Write): string => {
    const laterStep = task === graphTask ? undefined : stepInTaskId.exec(task)?.[0];
    if (laterStep !== undefined) return `~${laterStep} ${path}`;
    return isInTimeOrder ? "" : `${early.includes(channel) ? early.indexOf(channel) : early.length} ${path}`;
  };
  return writes
    .map((write) => ({ write, key: keyOf(write) }))
    .toSorted((a, b) => compare(a.key, b.key))
    .map(({ write }) => write);
}

function compare(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
