import { textOf } from "../shell/server.ts";

/** What `/metrics` said at one time. */
export interface Metrics {
  readonly atMs: number;
  /** Returns the sum of the series of a metric whose labels have this text; the name is without `converge_ledger_`. */
  sum(name: string, label?: string): number;
  has(name: string): boolean;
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
