/**
 * The Prometheus text format, version 0.0.4.
 * [Exposition formats](https://prometheus.io/docs/instrumenting/exposition_formats/)
 *
 * Written here because prom-client, once compiled into the executable, adds 8 to 11 ms to a start
 * that takes 30 in all.
 *
 * @module
 */

export const expositionType = "text/plain; version=0.0.4; charset=utf-8";

type Labels = Readonly<Record<string, string>>;

export interface Sample {
  readonly labels: Labels;
  readonly value: number | Histogram;
}

/** What a metric means, and what it says now: nothing at all, one value, or one for each of its labels. */
type Family = readonly [help: string, value: Sample["value"] | readonly Sample[] | undefined];

/**
 * Returns the lines of metrics, whose names get that of the program in front unless they are about the process. What counts ends
 * with `_total`; the other numbers are gauges. A metric without samples has no lines.
 */
export function metricLines(families: Readonly<Record<string, Family>>): string {
  return Object.entries(families).map(familyLines).join("");
}

function familyLines([given, [help, value]]: readonly [string, Family]): string {
  const name = given.startsWith("process_") ? given : `converge_ledger_${given}`;
  const samples = isSamples(value) ? value : [{ labels: {}, value }];
  const lines = samples.map(({ labels, value: one }) => {
    if (one === undefined) return "";
    if (typeof one === "object") return histogramLines(name, labels, one);
    return `${name}${labelText(labels)} ${numberText(one)}\n`;
  });
  const text = lines.join("");
  if (text === "") return "";
  const isHistogram = samples.some(({ value: one }) => typeof one === "object");
  const type = isHistogram ? "histogram" : name.endsWith("_total") ? "counter" : "gauge";
  return `# HELP ${name} ${help.replaceAll("\\", "\\\\").replaceAll("\n", "\\n")}\n# TYPE ${name} ${type}\n${text}`;
}

function isSamples(value: Family[1]): value is readonly Sample[] {
  return Array.isArray(value);
}

/** Returns the samples of a metric with one label. */
export function by(
  label: string,
  values: Iterable<readonly [string, number]> | Readonly<Record<string, number>>,
): Sample[] {
  const pairs = Symbol.iterator in values ? values : Object.entries(values);
  return Array.from(pairs, ([name, value]) => ({ labels: { [label]: name }, value }));
}

function histogramLines(name: string, labels: Labels, value: Histogram): string {
  let text = "";
  let total = 0;
  for (const [index, count] of value.counts.entries()) {
    total += count;
    const le = numberText(value.bounds[index] ?? Number.POSITIVE_INFINITY);
    text += `${name}_bucket${labelText({ ...labels, le })} ${total}\n`;
  }
  const own = labelText(labels);
  return `${text}${name}_sum${own} ${numberText(value.sum)}\n${name}_count${own} ${total}\n`;
}

function labelText(labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escapeLabel(value)}"`);
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}

function escapeLabel(value: string): string {
  return value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

function numberText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  return value === Number.NEGATIVE_INFINITY ? "-Inf" : String(value);
}

/** Counts values by upper bounds. One observation costs a short search and no memory. */
export class Histogram {
  /** Upper bounds, ascending, inclusive. */
  readonly bounds: readonly number[];
  /** Values per bound, not added up, and those above all bounds. */
  readonly counts: Float64Array;
  sum = 0;

  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.counts = new Float64Array(bounds.length + 1);
  }

  observe(value: number): void {
    const { bounds, counts } = this;
    let index = 0;
    while (index < bounds.length && value > (bounds[index] as number)) index += 1;
    counts[index] = (counts[index] as number) + 1;
    this.sum += value;
  }
}
