import { textOf } from "../shell/server.ts";

/** What `/metrics` said at one time. */
export interface Metrics {
  readonly atMs: number;
  /** Returns the sum of the series of a metric whose labels have this text; the name is without `converge_ledger_`. */
  sum(name: string, label?: string): number;
  has(name: string): boolean;
}

/** A server that hangs must not go on looking well. */
export function withTimeLimit(signal: AbortSignal): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(10_000)]);
}

/** Returns a sentence about the nodes that this one does not hear from; undefined if there are none. */
export function silentNodesText(metrics: Metrics): string | undefined {
  const inState = (state: string): number => metrics.sum("members", `"${state}"`);
  const silent = inState("suspect") + inState("dead");
  if (silent === 0) return undefined;
  const [verb, subject] = silent === 1 ? ["does", "it is"] : ["do", "they are"];
  return `${silent} of ${silent + inState("alive")} nodes ${verb} not answer: ${subject} dead, paused or cut off from this one`;
}

export async function readMetrics(signal: AbortSignal): Promise<Metrics> {
  const series = [
    ...(await textOf("/metrics", { signal })).matchAll(/^(?:converge_ledger_)?(\w+)(.*) (\S+)$/gm),
  ];
  return {
    atMs: performance.now(),
    has: (wanted) => series.some(([, name]) => name === wanted),
    sum: (wanted, label = "") =>
      series.reduce(
        (sum, [, name, labels = "", value]) =>
          name === wanted && labels.includes(label) ? sum + Number(value) : sum,
        0,
      ),
  };
}
