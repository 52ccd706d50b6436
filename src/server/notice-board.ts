import type { Log, Notice, Notices } from "../core/log.ts";
import type { Ledger } from "../record/ledger/ledger.ts";
import type { Check, Readiness } from "../api/rpc/health-service.ts";
import type { Feature } from "../api/feature.ts";
import type { ChildState } from "../system/supervisor/spec.ts";

/** How often the log says the same. */
const logMs = 60_000;

/** Notices by name: in `/readyz` as long as they last, and in the log when they change and once a minute. */
export class NoticeBoard implements Notices {
  readonly #log: Log;
  readonly #nowMs: () => number;
  readonly #notices = new Map<string, Notice & { loggedMs: number }>();
  readonly #listeners = new Set<() => void>();

  constructor(log: Log, nowMs: () => number) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  raise(name: string, { ok, detail }: Notice): void {
    const before = this.#notices.get(name);
    const isSame = before?.ok === ok && before.detail === detail;
    const nowMs = this.#nowMs();
    if (isSame && nowMs - before.loggedMs < logMs) return;
    this.#notices.set(name, { ok, detail, loggedMs: nowMs });
    this.#log[ok ? "warn" : "error"]("something needs attention", { what: name, detail });
    if (!isSame) this.#changed();
  }

  clear(name: string): void {
    if (!this.#notices.delete(name)) return;
    this.#log.info("something needs no attention any more", { what: name });
    this.#changed();
  }

  /** Calls back whenever a notice begins, changes or ends. */
  subscribe(listener: () => void): void {
    this.#listeners.add(listener);
  }

  checks(): readonly Check[] {
    return [...this.#notices].map(([name, { ok, detail }]) => ({ name, ok, degraded: ok, detail }));
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }
}

export interface TreeReadinessParts {
  readonly tree: () => ChildState;
  readonly ledger: Pick<Ledger, "appendTrouble" | "scrubbed">;
  readonly features: readonly Feature[];
  readonly notices: Pick<NoticeBoard, "checks">;
}

/** Readiness as the supervision tree shows it: every part that does work must run. */
export class TreeReadiness implements Readiness {
  readonly #parts: TreeReadinessParts;
  readonly #listeners = new Set<() => void>();
  #isStarting = true;
  #draining = false;

  constructor(parts: TreeReadinessParts) {
    this.#parts = parts;
  }

  checks(): readonly Check[] {
    const { tree, ledger, features, notices } = this.#parts;
    const detail = this.#draining ? "shutting down" : ledger.appendTrouble?.facts.reason;
    const appends =
      detail === undefined ? { name: "appends", ok: true } : { name: "appends", ok: false, detail };
    const amended = (part: Check): Check =>
      features.reduce((check, feature) => feature.amendCheck?.(check) ?? check, part);
    return [
      ...(this.#isStarting ? [{ name: "start", ok: false, detail: "starting" }] : []),
      ...leaves(tree()).map(amended),
      appends,
      integrity(ledger.scrubbed.damaged),
      ...features.flatMap((feature) => feature.checks?.() ?? []),
      ...notices.checks(),
    ];
  }

  verbose(): unknown {
    const checks = this.checks();
    return {
      ready: checks.every(({ ok }) => ok),
      degraded: checks.some(({ degraded }) => degraded),
      checks,
      ...Object.fromEntries(
        this.#parts.features.flatMap((feature) => Object.entries(feature.report?.() ?? {})),
      ),
      tree: this.#parts.tree(),
    };
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Something may have changed. */
  changed(): void {
    for (const listener of this.#listeners) listener();
  }

  /** The start has ended: all parts run, and all features have started. */
  started(): void {
    this.#isStarting = false;
    this.changed();
  }

  /** From now on the server is not ready, so that load balancers stop sending to it. */
  drain(): void {
    this.#draining = true;
    this.changed();
  }
}

/** Damage of some entries is no reason to stop serving the others. */
function integrity(damaged: number): Check {
  if (damaged === 0) return { name: "integrity", ok: true };
  const detail = `${damaged} ${damaged === 1 ? "place" : "places"} in the storage damaged, see the log`;
  return { name: "integrity", ok: true, degraded: true, detail };
}

function leaves({ name, status, lastError, children }: ChildState): Check[] {
  if (children.length > 0) return children.flatMap(leaves);
  if (status === "running") return [{ name, ok: true }];
  return [{ name, ok: false, detail: lastError === undefined ? status : `${status}: ${lastError}` }];
}
