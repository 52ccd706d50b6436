/** The longest time that one task computes before others get a turn. */
const turnMs = 2;

/** Divides a long task into turns of the event loop. */
export class Pace {
  #turnStart = performance.now();

  get isDue(): boolean {
    return performance.now() - this.#turnStart >= turnMs;
  }

  async pause(): Promise<void> {
    await new Promise<void>((resolve) => setImmediate(resolve));
    this.#turnStart = performance.now();
  }
}
