import { LedgerError } from "../../core/errors.ts";
import type { Log } from "../../core/log.ts";
import { otlpStatus, retriedStatuses } from "../rpc/http/rest/otlp.ts";

const intervalMs = 60_000;

/** Tells the operator of requests that exporters drop: once a minute for each reason, without any of the client's data. */
export class LossLog {
  readonly #log: Pick<Log, "warn">;
  readonly #reasons = new Map<string, { loggedMs: number; requests: number }>();

  constructor(log: Pick<Log, "warn">) {
    this.#log = log;
  }

  refused(error: unknown, nowMs: number): void {
    if (!(error instanceof LedgerError) || error.code === "CANCELLED") return;
    if (retriedStatuses.includes(otlpStatus(error))) return;
    const { reason, limit, remedy } = error.facts;
    const state = this.#reasons.getOrInsert(reason, { loggedMs: Number.NEGATIVE_INFINITY, requests: 0 });
    state.requests += 1;
    if (nowMs - state.loggedMs < intervalMs) return;
    // Other refusals quote the request.
    const details = reason === "BATCH_TOO_LARGE" ? { detail: error.message, limit, remedy } : {};
    this.#log.warn("OpenTelemetry (OTLP) requests were refused, and their exporters drop the records", {
      reason,
      requests: state.requests,
      ...details,
    });
    state.loggedMs = nowMs;
    state.requests = 0;
  }
}
