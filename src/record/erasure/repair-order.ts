import { SerialQueue } from "../../system/tasks/serial.ts";

/**
 * Keeps repairs and the ends of erasures in order. A repair may bring back erased contents, so it makes the records after its row
 * pending again. An eraser that read the row before the repair must leave that mark.
 */
export class RepairOrder {
  /** By the state of a context, which its eraser pins. */
  readonly #counts = new WeakMap<object, number>();
  readonly #queue = new SerialQueue();

  /** Returns how many repairs of a context have ended. One that failed may have been written too. */
  countOf(state: object): number {
    return this.#counts.get(state) ?? 0;
  }

  repair<T>(state: object, write: () => Promise<T>): Promise<T> {
    return this.between(() => write().finally(() => this.#counts.set(state, this.countOf(state) + 1)));
  }

  /** Does `work` while no repair is being written. */
  between<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.run(work);
  }
}
