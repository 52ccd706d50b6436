import type { Log } from "../core/log.ts";
import type { CutReason, Metrics } from "../core/metrics.ts";

/** A network that fails takes many connections with it, so each reason gets one line in this time. */
const logIntervalMs = 1000;

const explanations: Readonly<Record<CutReason, string>> = {
  silent: "the client did not answer a ping",
  stalled: "the client has stopped taking bytes",
  unreachable: "the client's machine did not acknowledge what was sent",
  flood: "the client exceeded a limit on frames",
};

/** Counts and logs the client connections that one listener cuts. */
export class ConnectionCuts {
  readonly #listener: "grpc" | "http";
  readonly #metrics: Metrics;
  readonly #log: Log;
  readonly #loggedMs = new Map<CutReason, number>();

  constructor(listener: "grpc" | "http", { metrics, log }: { readonly metrics: Metrics; readonly log: Log }) {
    this.#listener = listener;
    this.#metrics = metrics;
    this.#log = log;
  }

  record(reason: CutReason, address: string, port: number): void {
    this.#metrics.connectionCut(reason);
    const nowMs = performance.now();
    if (nowMs - (this.#loggedMs.get(reason) ?? Number.NEGATIVE_INFINITY) < logIntervalMs) return;
    this.#loggedMs.set(reason, nowMs);
    this.#log.warn("a connection of a client was cut", {
      listener: this.#listener,
      address,
      port,
      reason,
      explanation: explanations[reason],
    });
  }
}
