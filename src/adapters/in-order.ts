/** Runs the tasks of each name one after another, in the order of the calls. A task that fails does not stop the next. */
export class InOrder {
  /** The last task of each name that has tasks under way. */
  readonly #last = new Map<string, Promise<unknown>>();

  async run<T>(name: string, task: () => Promise<T>): Promise<T> {
    const done = this.#last.get(name)?.then(task, task) ?? task();
    this.#last.set(name, done);
    try {
      return await done;
    } finally {
      if (this.#last.get(name) === done) this.#last.delete(name);
    }
  }

  /** Waits for the tasks so far, without holding up later ones. */
  async settled(name: string): Promise<void> {
    await this.#last.get(name)?.catch(() => {});
  }
}
