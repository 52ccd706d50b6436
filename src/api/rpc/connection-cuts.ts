import type { Log } from "../../core/log.ts";
import type { CutReason, Metrics } from "../../core/metrics.ts";
import { throttle } from "../../core/throttle.ts";

/** A network that fails takes many connections with it, so each reason gets one line in this time. */
const logIntervalMs = 1000;

const explanations: Readonly<Record<CutReason, string>> = {
  silent: "the client did not answer a ping",
  stalled: "the client has stopped taking bytes",
  unreachable: "the client's machine did not acknowledge what was sent",
  flood: "the client exceeded a limit on frames",
  excess: "the port has more connections than the server's memory or file descriptors allow",
};

export type RecordCut = (reason: CutReason, address: string, port: number) => void;

/** Returns what counts and logs the client connections that one listener cuts. */
export function cutRecorder(
  listener: "grpc" | "http",
  { metrics, log }: { readonly metrics: Metrics; readonly log: Log },
): RecordCut {
  const isDue = throttle(logIntervalMs);
  return (reason, address, port) => {
    metrics.connectionCut(reason);
    const fields = { listener, address, port, reason, explanation: explanations[reason] };
    if (isDue(performance.now(), reason)) log.warn("a connection of a client was cut", fields);
  };
}
