/**
 * Keeps asynchronous tasks from overlapping. Every room may import this file, so it imports nothing and runs in every runtime.
 *
 * @module
 */

/** Runs tasks one after another, in the order of the calls. A task that fails does not stop the next. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();
  #pending = 0;
  #refusal: (() => Error) | undefined;

  /** True if no task runs or waits. */
  get isIdle(): boolean {
    return this.#pending === 0;
  }

  /** Settles like `task`, which is called once all earlier tasks have ended. */
  run<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal());
    const ended = (): void => {
      this.#pending -= 1;
    };
    this.#pending += 1;
    const result = this.#last.then(task);
    this.#last = result.then(ended, ended);
    return result;
  }

  /** Rejects all later calls of `run` with the error that `refusal` returns. Queued tasks still run. */
  close(refusal: () => Error): void {
    this.#refusal = refusal;
  }
}

/** One serial queue for each key. A key without tasks takes no memory, and its next task begins synchronously. */
export class KeyedSerialQueue {
  readonly #last = new Map<string, Promise<unknown>>();

  /** Settles like `task`, which is called once all earlier tasks of `key` have ended. */
  async run<Result>(key: string, task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.get(key)?.then(task, task) ?? task();
    this.#last.set(key, result);
    try {
      return await result;
    } finally {
      if (this.#last.get(key) === result) this.#last.delete(key);
    }
  }

  /** Waits for the tasks that `key` has now, without holding up later ones. */
  async settled(key: string): Promise<void> {
    await this.#last.get(key)?.catch(() => {});
  }
}

/**
 * Returns a function that runs `task` at most once at a time. Calls that wait share the next run and never join the current one, so
 * each result comes from a run that began after the call.
 */
export function singleFlight<Result>(task: () => Promise<Result>): () => Promise<Result> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<Result> | undefined;
  const run = (): Promise<Result> => {
    next = undefined;
    return task();
  };
  return () => (running = next ??= running.then(run, run));
}
