import type { Log, Notices } from "../core/log.ts";
import type { OnDelayed } from "./retention.ts";

/** The log names this many contexts of one rule at a time. */
const namedMax = 1000;

/** Tells the operator in which contexts one rule of retention is delayed: `/readyz` has their number, and the log their ids. */
export class DelayedContexts {
  readonly #name: string;
  readonly #notices: Notices;
  readonly #log: Log;
  /** The causes that the log has, by context. */
  #logged: ReadonlyMap<string, string> = new Map();

  constructor(name: string, notices: Notices, log: Log) {
    this.#name = name;
    this.#notices = notices;
    this.#log = log;
  }

  /** Runs one round of retention, and reports its delayed contexts even if it fails for others. */
  async during(round: (onDelayed: OnDelayed) => Promise<void>): Promise<void> {
    const causes = new Map<string, string>();
    try {
      await round((contextId, cause) => {
        if (causes.size < namedMax) causes.set(contextId, cause);
      });
      if (causes.size === 0) this.#notices.clear(this.#name);
    } finally {
      this.#report(causes);
    }
  }

  #report(causes: ReadonlyMap<string, string>): void {
    for (const [contextId, cause] of causes)
      if (this.#logged.get(contextId) !== cause)
        this.#log.warn("retention is delayed in a context", { contextId, cause });
    this.#logged = causes;
    if (causes.size === 0) return;
    const count = `${causes.size}${causes.size === namedMax ? " or more" : ""}`;
    const detail = `retention is delayed in ${count} of the contexts of this rule; the log names them and the cause`;
    this.#notices.raise(this.#name, { ok: true, detail });
  }
}
