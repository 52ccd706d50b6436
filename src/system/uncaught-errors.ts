import { AsyncLocalStorage } from "node:async_hooks";
import { asError } from "../core/errors.ts";
import type { Within } from "./supervisor/spec.ts";

/**
 * Knows in which part of the server an error happened that nobody caught: a part owns what it begins when it is started,
 * timers and connections included, and what those begin. A promise that nobody waits for ends with `.catch(reportError)`,
 * because a rejection that nobody handles at all does not tell where it comes from.
 */
export class UncaughtErrors {
  readonly #failed = new AsyncLocalStorage<(error: Error) => void>();

  readonly within: Within = (_path, failed, start) => this.#failed.run(failed, start);

  /** Tells the part that failed. To be called where the process reports the error; returns false if no part owns it. */
  take(error: unknown): boolean {
    const failed = this.#failed.getStore();
    failed?.(asError(error));
    return failed !== undefined;
  }
}
