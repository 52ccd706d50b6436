import type { JSX } from "preact";
import { count, size } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Table, Text, type Tone } from "../shell/parts.tsx";
import { may, mayMonitor, textOf } from "../shell/server.ts";
import { Chart, Figures, pointsMax } from "./figures.tsx";
import { Consumers, Indexes } from "./lags.tsx";
import { type Metrics, readMetrics, silentNodesText, withTimeLimit } from "./metrics.ts";

interface Health {
  /** The lines of `/readyz`. */
  readonly checks: readonly { readonly tone: Tone; readonly name: string; readonly detail: string }[];
  readonly metrics: Metrics;
  readonly points: readonly { readonly rate: number; readonly latencyMs: number }[];
}

const words = { good: "ready", warn: "degraded", bad: "not ready", plain: "unknown" };

export function HealthPage(): JSX.Element {
  const { value, problem } = useLoaded(readHealth, [], 1000);
  const tones = problem === undefined ? value?.checks.map(({ tone }) => tone) : [];
  const worst = (["bad", "warn", "good"] as const).find((tone) => tones?.includes(tone)) ?? "plain";
  return (
    <>
      <Heading title="Health">
        <span role="status">
          <Badge tone={worst}>{words[worst]}</Badge>
        </span>
      </Heading>
      <Problem text={problem ?? (value && silentNodesText(value.metrics))} />
      {value !== undefined && problem === undefined && <Details {...value} />}
    </>
  );
}

function Details({ checks, metrics, points }: Health): JSX.Element {
  const figures = {
    Contexts: count(metrics.sum("contexts")),
    Entries: count(metrics.sum("entries")),
    Stored: size(metrics.sum("bytes")),
    Damaged: count(metrics.sum("scrub_damaged")),
    Watchers: count(metrics.sum("watchers")),
    Memory: size(metrics.sum("process_resident_memory_bytes")),
  };
  return (
    <>
      <Figures of={figures} />
      <div class="charts">
        <Chart name="Entries written" unit="a second" points={points.map(({ rate }) => rate)} />
        <Chart name="Mean time of an append" unit="ms" points={points.map(({ latencyMs }) => latencyMs)} />
      </div>
      {may("operate") && <Consumers />}
      <Indexes metrics={metrics} />
      <h2>What /readyz says</h2>
      <Table name="Checks" columns={["Part", "State", "Detail"]}>
        {checks.map(({ tone, name, detail }) => (
          <tr>
            <th scope="row">{name}</th>
            <td>
              <Badge tone={tone}>{words[tone]}</Badge>
            </td>
            <td>
              <Text of={detail} />
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

async function readHealth(signal: AbortSignal, before: Health | undefined): Promise<Health> {
  if (!mayMonitor()) throw new Error("This page needs a token with the scope monitor.");
  const limited = withTimeLimit(signal);
  const [lines, metrics] = await Promise.all([
    textOf("/readyz", { signal: limited }, 503),
    readMetrics(limited),
  ]);
  const silent = silentNodesText(metrics);
  const checks = [...lines.matchAll(/^\[([-+!])\](\S+) (?:degraded: |ok$)?(.*)$/gm)].map(
    ([, sign, name = "", detail = ""]) => {
      const tone: Tone = sign === "+" ? "good" : sign === "!" ? "warn" : "bad";
      // This node is ready without the others, but the cluster is not well.
      return { tone: name === "members" && tone === "good" && silent ? "warn" : tone, name, detail } as const;
    },
  );
  const points = before === undefined ? [] : [...before.points, pointBetween(before.metrics, metrics)];
  return { checks, metrics, points: points.slice(-pointsMax) };
}

function pointBetween(from: Metrics, to: Metrics): Health["points"][number] {
  const grown = (name: string, label?: string): number => {
    const by = to.sum(name, label) - from.sum(name, label);
    // Counters begin again with the server.
    return by < 0 ? Number.NaN : by;
  };
  const appends = (part: string): number =>
    grown(`operation_duration_seconds_${part}`, '"Append"') +
    grown(`operation_duration_seconds_${part}`, '"AppendBatch"');
  return {
    rate: (1000 * grown("commit_entries_sum")) / (to.atMs - from.atMs),
    latencyMs: (1000 * appends("sum")) / appends("count"),
  };
}
