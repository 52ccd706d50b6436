import { randomBytes } from "node:crypto";
import { createLedgerClient } from "../../../src/client/index.ts";
import { inLanes } from "../../../src/system/in-lanes.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { startLedger } from "../peers/ledger.ts";
import type { Bench, Row } from "../run/bench.ts";

/** 512 spans, as exporters send them by default. */
const [tracesPerRequest, spansPerTrace] = [32, 16];
const attributes = Object.fromEntries(
  Array.from({ length: 8 }, (_, i) => [`gen_ai.field${i}`, `value ${i}`]),
);
const service = { "service.name": "bench" };

/** Spans over OTLP against the entries that they become, sent with AppendBatch. */
export const otel: Row = {
  name: "otel",
  needs: [],
  run: async (bench): Promise<readonly Line[]> => {
    await using ledger = await startLedger(bench);
    const url = `http://127.0.0.1:${ledger.ports.connect}`;
    const { ours, theirs, ratio } = await alternate(
      bench.rounds,
      () => rate(bench, (ids) => exportSpans(url, ids)),
      () => rate(bench, (ids) => appendSpans(url, ids)),
    );
    return [
      {
        what: "spans over OTLP JSON, 512 a request in 32 traces",
        ours: { value: ours, unit: "/s" },
        against: { name: "AppendBatch", value: theirs, unit: "/s" },
        bar: { score: { value: ratio, unit: "x" }, better: "more", atLeast: 0.5, aim: 1 },
      },
    ];
  },
};

async function rate({ seconds }: Bench, send: (traceIds: string[]) => Promise<void>): Promise<number> {
  const startMs = performance.now();
  let spans = 0;
  await inLanes([1, 2, 3, 4], 4, async () => {
    do {
      await send(Array.from({ length: tracesPerRequest }, () => randomBytes(16).toHex()));
      spans += tracesPerRequest * spansPerTrace;
    } while (performance.now() - startMs < seconds * 1000);
  });
  return (spans * 1000) / (performance.now() - startMs);
}

function spansOf(traceId: string, rest: object): { spanId: string }[] {
  return Array.from({ length: spansPerTrace }, (_, i) => ({
    ...{ name: "chat", traceId, spanId: String(i + 1).padStart(16, "0") },
    ...{ startTimeUnixNano: "1700000000000000000", endTimeUnixNano: "1700000001000000000", ...rest },
  }));
}

async function exportSpans(url: string, traceIds: string[]): Promise<void> {
  const listed = (pairs: Record<string, string>): object => ({
    attributes: Object.entries(pairs).map(([key, stringValue]) => ({ key, value: { stringValue } })),
  });
  const spans = traceIds.flatMap((id) => spansOf(id, listed(attributes)));
  const body = JSON.stringify({ resourceSpans: [{ resource: listed(service), scopeSpans: [{ spans }] }] });
  const headers = { "content-type": "application/json" };
  const answer = await (await fetch(`${url}/v1/traces`, { method: "POST", headers, body })).text();
  if (answer !== "{}") throw new Error(`spans were refused: ${answer}`);
}

async function appendSpans(url: string, traceIds: string[]): Promise<void> {
  const client = createLedgerClient({ url });
  const listings = await inLanes(traceIds, tracesPerRequest, async (traceId) => {
    const context = `otel/traces/${traceId}`;
    const spans = spansOf(traceId, { attributes, resource: { attributes: service }, scope: {} });
    await client.appendBatch(
      context,
      spans.map((payload) => ({ key: "span", payload, idempotencyKey: `${traceId}-${payload.spanId}` })),
    );
    return { key: "trace", payload: { context, traceId }, idempotencyKey: traceId };
  });
  await client.appendBatch("otel/bench", listings);
}
