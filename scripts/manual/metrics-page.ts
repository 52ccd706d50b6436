/**
 * Makes docs/reference/metrics.md from the names, types, labels and help texts of a scrape.
 *
 * @module
 */

import { limits } from "../../src/core/limits.ts";
import { code, generatedNotice, literal, table } from "./markdown.ts";
import { sampleScrape } from "./sample-scrape.ts";

const introduction = `${generatedNotice("src and scripts/manual/metrics-page.ts")}

# Metrics

These are the metrics of \`GET /metrics\`, with their labels in braces. [Monitoring](../operations/monitoring.md) explains how to collect them.`;

interface Section {
  readonly heading: string;
  /** Matches names without `converge_ledger_`. A metric is in the first section that matches. */
  readonly names: RegExp;
  readonly text?: string;
}

const sections: readonly Section[] = [
  {
    heading: "Calls",
    names: /^(?:operation|answers|read_cache|large_grpc|connections|access|senders|watch|consumer)/,
    text: "`operation` is the method, `protocol` is `grpc`, `grpc-web`, `connect`, `sse` or `http`, and `code` is a gRPC status.",
  },
  {
    heading: "Storage",
    names: /^(?:contexts$|entries$|bytes$|commit|fsync|queue|wal|erased|retention|merkle|scrub|backup)/,
    text: "Servers on one database each report the contexts, entries and bytes of the whole ledger.",
  },
  {
    heading: "Search",
    names: /^(?:search|embedding|catalog)/,
    text: "The embedding metrics exist only with `--embed`.",
  },
  {
    heading: "Tenant limits",
    names: /^limit/,
  },
  {
    heading: "Witnesses",
    names: /^(?:signing|cosigned|witness|stamped)/,
    text: "These exist only with the settings for witnesses or timestamps.",
  },
  { heading: "Process", names: /^(?:build|check|child|event_loop|process)/ },
  {
    heading: "PostgreSQL",
    names: /^postgres/,
    text: "These exist only with `--store`.",
  },
  {
    heading: "Gossip and peers",
    names: /^(?:members$|gossip|peer)/,
    text: "These and the replication metrics exist only in a cluster. `direction` is `in` or `out`.",
  },
  {
    heading: "Replication",
    names: /^(?:led|entries_awaiting|takeovers|anti_entropy|repair|forks|archives|members_placed|holder)/,
  },
];

/** What the page adds to a help text. `VALUES` stands for the values of the metric's label in the scrape. */
const notes: Readonly<Record<string, string>> = {
  connections_cut_total: "Reasons: VALUES.",
  consumer_lag_entries: `At most ${limits.consumerSeriesMax} are shown.`,
  limit_warnings: "`state` is `near` or `reached`; `of` is `prefix` or `token`.",
  embedding_requests_total: "Outcomes: VALUES.",
  gossip_probes_total: "Outcomes: VALUES.",
  embedding_index_entries: "These have an embedding.",
  event_loop_delay_p99_seconds: "This is the 99th percentile.",
  members: "States: VALUES.",
  gossip_refused_total: "Reasons: VALUES.",
};

interface Metric {
  readonly name: string;
  readonly shortName: string;
  readonly type: string;
  readonly help: string;
  /** Of all its samples. */
  readonly labels: readonly (readonly [name: string, value: string])[];
}

/** Returns the text of the page. Throws if a metric has no section, or a note has no metric. */
export async function metricsPage(): Promise<string> {
  const metrics = metricsIn(await sampleScrape());
  const unknown = Object.keys(notes).find((name) => !metrics.some(({ shortName }) => shortName === name));
  if (unknown !== undefined) throw new Error(`scripts/manual/metrics-page.ts: there is no metric ${unknown}`);
  const bySection = Map.groupBy(metrics, sectionOf);
  const parts = sections.flatMap((section) => [
    `## ${section.heading}`,
    ...(section.text === undefined ? [] : [section.text]),
    table(["metric", "type", "meaning"], (bySection.get(section) ?? []).map(row)),
  ]);
  return [introduction, ...parts].join("\n\n");
}

function metricsIn(scrape: string): Metric[] {
  const families = scrape.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)\n((?:[^#].*\n)+)/gm);
  return Array.from(families, ([, name = "", help = "", type = "", samples = ""]) => ({
    name,
    shortName: name.replace(/^converge_ledger_/, ""),
    type,
    help,
    labels: Array.from(
      samples.matchAll(/[{,](?!le=)(\w+)="([^"]*)"/g),
      ([, label = "", value = ""]) => [label, value] as const,
    ),
  }));
}

function sectionOf({ name, shortName }: Metric): Section {
  const section = sections.find(({ names }) => names.test(shortName));
  if (section === undefined) throw new Error(`scripts/manual/metrics-page.ts: ${name} is in no section`);
  return section;
}

function row({ name, shortName, type, help, labels }: Metric): string[] {
  const listed = (texts: readonly string[]): string => [...new Set(texts)].map(code).join(", ");
  const note = notes[shortName]?.replace("VALUES", listed(labels.map(([, value]) => value)));
  const meaning = note === undefined ? literal(help) : `${literal(help)} ${note}`;
  const names = [...new Set(labels.map(([label]) => label))].join(",");
  return [code(names === "" ? name : `${name}{${names}}`), type, meaning];
}
