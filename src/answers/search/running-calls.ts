import { refused } from "../../core/reasons.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";

/** Bounds the calls of one kind that are under way. */
export class RunningCalls {
  readonly #pool: SharedPool;
  readonly #overloaded: () => Error;

  /** `calls` names them in a refusal, in the plural. */
  constructor(limit: number, calls: string) {
    this.#pool = new SharedPool(limit);
    const facts = { limit, remedy: "retry later", retryAfterMs: 500 };
    this.#overloaded = () => refused("OVERLOADED", `the server has too many ${calls} under way`, facts);
  }

  /** Rejects with OVERLOADED if there is no room. The signal of `work` also fires when another caller takes its place. */
  async run<T>(holder: Holder, signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    using share = this.#pool.take(holder, 1);
    if (share === undefined) throw this.#overloaded();
    const displaced = new AbortController();
    share.onCut(() => displaced.abort(this.#overloaded()));
    return await work(AbortSignal.any([signal, displaced.signal]));
  }
}
