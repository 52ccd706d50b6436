import type { Log, Notices } from "../../core/log.ts";
import type { OnDelayed } from "./retention.ts";

/** The log names this many contexts of one rule at a time. */
const namedMax = 1000;

/** Runs one round of retention, and reports its delayed contexts even if it fails for others. */
type RoundRunner = (round: (onDelayed: OnDelayed) => Promise<void>) => Promise<void>;

/** Tells the operator in which contexts one rule of retention is delayed: `/readyz` has their number, and the log their ids. */
export function reportingDelays(name: string, notices: Notices, log: Log): RoundRunner {
  /** The causes that the log has, by context. */
  let logged: ReadonlyMap<string, string> = new Map();
  return async (round) => {
    const causes = new Map<string, string>();
    try {
      await round((contextId, cause) => {
        if (causes.size < namedMax) causes.set(contextId, cause);
      });
      if (causes.size === 0) notices.clear(name);
    } finally {
      for (const [contextId, cause] of causes)
        if (logged.get(contextId) !== cause)
          log.warn("retention is delayed in a context", { contextId, cause });
      logged = causes;
      const count = `${causes.size}${causes.size === namedMax ? " or more" : ""}`;
      const detail = `retention is delayed in ${count} of the contexts of this rule; the log names them and the cause`;
      if (causes.size > 0) notices.raise(name, { ok: true, detail });
    }
  };
}
