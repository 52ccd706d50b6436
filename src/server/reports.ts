import { asError, type LedgerError } from "../core/errors.ts";
import type { Log, Notices } from "../core/log.ts";
import type { DamageObserver, DateObserver } from "../record/ledger/observer.ts";
import type { Check } from "../api/rpc/health-service.ts";
import type { SupervisionEvent } from "../system/supervisor/spec.ts";
import { NoRoomError } from "../record/ledger/store-port.ts";

export function logSupervision(log: Log, event: SupervisionEvent): void {
  const { kind, path } = event;
  switch (kind) {
    case "crashed":
    case "stop-failed":
      return log.error(`a part ${kind}`, { part: path, error: event.error, stack: event.error.stack });
    case "gave-up":
      return log.error(`a part ${kind}`, { part: path, error: event.error });
    case "restarted":
      return log.warn("a part was restarted", { part: path, tookMs: Math.round(event.tookMs) });
    case "backing-off":
      return log.warn("a part waits before it is restarted", { part: path, delayMs: event.delayMs });
    case "started":
    case "stopped":
      return log.debug(`a part has ${kind}`, { part: path });
  }
}

/** Returns an observer that tells of damage in the log, loudly; `changed` is called when readiness may have changed. */
export function damageReports(log: Log, changed: () => void): DamageObserver {
  return {
    found(report) {
      log.error("damage in the storage", { ...report });
      changed();
    },
    healed(report) {
      log.warn("damage in the storage was repaired", { ...report });
      changed();
    },
    scrubFailed: (error) => log.warn("the scrub could not continue where it was", { error }),
  };
}

/** Returns an observer that tells of contexts whose entries are dated far ahead of the clock. */
export function dateReports(log: Log, notices: Notices): DateObserver {
  return {
    datedAhead(contextId, appendedAtNs) {
      const appendedAt = new Date(Number(appendedAtNs / 1_000_000n)).toISOString();
      log.warn("a context is dated ahead of the clock", { contextId, appendedAt });
    },
    contextsAhead(contexts) {
      if (contexts === 0) return notices.clear("clock");
      const said = contexts === 1 ? "a context is dated" : `${contexts} contexts are dated`;
      notices.raise("clock", {
        ok: true,
        detail: `${said} more than an hour ahead of this machine's clock, and no later entry gets an earlier time; set the clocks of all nodes right, the log names the contexts`,
      });
    },
  };
}

/** While appends are refused, one line in this time. */
const quietMs = 60_000;
/** Small entries may still fit on a disk that is full for others. */
const calmMs = 10_000;

export interface RefusalLogParts {
  readonly log: Log;
  readonly nowMs: () => number;
  /** What the server says already. */
  readonly notices: { checks(): readonly Check[] };
}

/** Writes into the log that a disk keeps the server from taking appends, and that it takes them again. */
export class RefusalLog {
  readonly #parts: RefusalLogParts;
  #toldMs = Number.NEGATIVE_INFINITY;
  /** When the last was refused; undefined if all is well. */
  #refusedMs: number | undefined;

  constructor(parts: RefusalLogParts) {
    this.#parts = parts;
  }

  refused({ facts, cause }: LedgerError): void {
    const { log, notices, nowMs } = this.#parts;
    if (notices.checks().some(({ name, ok }) => name === "disk" && !ok)) return;
    this.#refusedMs = nowMs();
    if (this.#refusedMs - this.#toldMs < quietMs) return;
    this.#toldMs = this.#refusedMs;
    log.error("appends are refused, because the disk does not take them", {
      reason: facts.reason,
      detail: (cause instanceof NoRoomError ? cause.figures : undefined) ?? asError(cause).message,
    });
  }

  committed(): void {
    const { log, nowMs } = this.#parts;
    if (this.#refusedMs === undefined || nowMs() - this.#refusedMs < calmMs) return;
    this.#refusedMs = undefined;
    this.#toldMs = Number.NEGATIVE_INFINITY;
    log.info("the disk takes appends again");
  }
}

export interface WriteAbilityParts {
  /** Why the last commit failed, for a while. */
  readonly trouble: () => unknown;
  /** How much of what is stored is known to be damaged. */
  readonly damaged: () => number;
}

/**
 * Whether this node says that it takes appends. A commit that failed is forgotten after a while, but the node is only able again
 * once one has succeeded: others are not to come and go with a disk that is full. Something is committed every minute.
 */
export class WriteAbility {
  readonly #parts: WriteAbilityParts;
  #hasFailed = false;

  constructor(parts: WriteAbilityParts) {
    this.#parts = parts;
  }

  get isAble(): boolean {
    if (this.#parts.trouble() !== undefined) this.#hasFailed = true;
    return !this.#hasFailed && this.#parts.damaged() === 0;
  }

  /** A commit has succeeded. */
  committed(): void {
    this.#hasFailed = false;
  }
}
