import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Consumer, ConsumerLag } from "../../src/gen/converge/ledger/v1/consumer_pb.ts";
import { count, durationText, size } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Problem, Table, Text, Time } from "../shell/parts.tsx";
import { ledger } from "../shell/server.ts";
import type { Metrics } from "./metrics.ts";

const indexes = { search: "Words and fields", embedding: "Embeddings" };
const consumersPerStep = 100;
/** A worker saves its position every few seconds, so a shorter lag is no sign of trouble. */
const lateSeconds = 60;

export function Indexes({ metrics }: { readonly metrics: Metrics }): JSX.Element {
  const present = Object.entries(indexes).filter(([name]) => metrics.has(`${name}_index_entries`));
  return (
    <>
      <h2>Search index</h2>
      {present.length === 0 ? (
        <p class="card">This server reports no index.</p>
      ) : (
        <Table name="Indexes" columns={["Index", "Lag", ["Indexed", "number"], ["Size", "number wide"]]}>
          {present.map(([name, title]) => (
            <tr key={name}>
              <th scope="row">{title}</th>
              <td>{entriesBehind(metrics.sum(`${name}_index_lag_entries`))}</td>
              <td class="number">{count(metrics.sum(`${name}_index_entries`))}</td>
              <td class="number wide">{size(metrics.sum(`${name}_index_bytes`))}</td>
            </tr>
          ))}
        </Table>
      )}
    </>
  );
}

export function Consumers(): JSX.Element {
  const [shownMax, setShownMax] = useState(consumersPerStep);
  const { value, problem } = useLoaded((signal) => firstConsumers(shownMax, signal), [shownMax], 5000);
  const byLag = value?.toSorted((one, other) => (other.lag?.seconds ?? 0) - (one.lag?.seconds ?? 0)) ?? [];
  return (
    <>
      <h2>Consumers</h2>
      <Problem text={problem} />
      {value?.length === 0 && <p class="card">No worker keeps its position here.</p>}
      {byLag.length > 0 && (
        <Table
          name="Consumers"
          columns={["Consumer", "Lag", ["Follows", "wide"], ["Position saved", "wide"]]}
        >
          {byLag.map(consumerRow)}
        </Table>
      )}
      {byLag.length === shownMax && (
        <p>
          These are the first {count(shownMax)} by name.{" "}
          <button type="button" onClick={() => setShownMax(shownMax + consumersPerStep)}>
            More consumers
          </button>
        </p>
      )}
    </>
  );
}

async function firstConsumers(length: number, signal: AbortSignal): Promise<Consumer[]> {
  const consumers: Consumer[] = [];
  for await (const consumer of ledger.consumers.list({ signal }))
    if (consumers.push(consumer) === length) break;
  return consumers;
}

function consumerRow({ name, prefix, key, savedAtNs, lag }: Consumer): JSX.Element {
  return (
    <tr key={name}>
      <th scope="row">
        <Text of={name} />
      </th>
      <td>{lag === undefined ? <Badge tone="plain">unknown</Badge> : consumerLag(lag)}</td>
      <td class="wide">
        <Text of={`${prefix}*${key && `, key ${key}`}`} />
      </td>
      <td class="wide muted">
        <Time ns={savedAtNs} />
      </td>
    </tr>
  );
}

function consumerLag({ entries, lowerBound, seconds }: ConsumerLag): JSX.Element {
  if (entries === 0n && !lowerBound) return entriesBehind(0);
  return (
    <>
      <Badge tone={seconds < lateSeconds ? "plain" : "warn"}>
        {lowerBound && "at least "}
        {count(entries)} behind
      </Badge>{" "}
      <span class="muted">the oldest for {durationText(1000 * seconds)}</span>
    </>
  );
}

function entriesBehind(entries: number): JSX.Element {
  return entries === 0 ? (
    <Badge tone="good">up to date</Badge>
  ) : (
    <Badge tone="plain">{count(entries)} behind</Badge>
  );
}
