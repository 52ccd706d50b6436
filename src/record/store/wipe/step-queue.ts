/** Work that yields where others may run, perhaps with the milliseconds that it wants to rest. */
export type Steps<Result> = Generator<number | undefined, Result>;

const restMs = 1;

/** Runs jobs one after the other, step by step. What a step throws is uncaught. */
export class StepQueue {
  readonly #jobs: Steps<void>[] = [];
  readonly #afterStep: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(afterStep: () => void) {
    this.#afterStep = afterStep;
  }

  add(job: Steps<void>): void {
    if (this.#jobs.push(job) === 1) this.#step();
  }

  /** Ends all jobs where they are. */
  stop(): void {
    clearTimeout(this.#timer);
    for (const job of this.#jobs.splice(0)) job.return();
  }

  #step(): void {
    const step = this.#jobs[0]?.next();
    if (step?.done === true) this.#jobs.shift();
    this.#afterStep();
    if (this.#jobs.length > 0) this.#timer = setTimeout(() => this.#step(), step?.value ?? restMs);
  }
}
