import { inLanes } from "./in-lanes.ts";

type Tasks<Results> = { readonly [At in keyof Results]: () => Promise<Results[At]> };

/** Lets many callers run a bounded number of further tasks at once. Nobody waits for a lane, so a task may call `all` too. */
export class SpareLanes {
  #free: number;

  constructor(lanes: number) {
    this.#free = lanes;
  }

  /** As `inLanes`, in the caller's own lane and those that are free now. */
  async all<const Results extends readonly unknown[]>(tasks: Tasks<Results>): Promise<Results> {
    const taken = Math.min(this.#free, Math.max(0, tasks.length - 1));
    this.#free -= taken;
    let [waiting, held] = [tasks.length, taken];
    const giveBack = (lanes: number): void => {
      held -= lanes;
      this.#free += lanes;
    };
    const run = (task: () => Promise<unknown>): Promise<unknown> => {
      waiting -= 1;
      return task().finally(() => giveBack(Number(waiting === 0 && held > 0)));
    };
    const results: readonly unknown[] = await inLanes(tasks, 1 + taken, run).finally(() => giveBack(held));
    return results as Results;
  }
}
