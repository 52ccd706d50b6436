/** Runs as many tasks at a time as it has values, and lends each task one of them. Further tasks wait in their order. */
export class Lanes<Value extends object> {
  readonly #free: Value[];
  readonly #waiting: ((value: Value) => void)[] = [];

  constructor(values: readonly Value[]) {
    this.#free = [...values];
  }

  async run<Result>(task: (value: Value) => Promise<Result>): Promise<Result> {
    const value = this.#free.pop() ?? (await new Promise<Value>((resolve) => this.#waiting.push(resolve)));
    try {
      return await task(value);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free.push(value);
      else next(value);
    }
  }
}
