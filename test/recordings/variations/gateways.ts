/**
 * Adds to a recording what gateways write.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { asObject, type JsonObject } from "../../../src/core/json-values.ts";
import { EntrySchema } from "../../../src/gen/converge/context/v1/context_pb.ts";
import type { Conversation } from "../../../src/readers/conversation.ts";
import { type Call, callsOf } from "../../../src/readers/formats/otel/calls.ts";
import type { SpanFacts } from "../../../src/readers/formats/otel/span-facts.ts";
import { looksRandom } from "../../../src/readers/twins/step-marks.ts";
import { changedEntries, changedRecords, type Contexts, recordOf, withRecord } from "./records.ts";

const evidence = /message|token|usage/i;

/** Leaves out spans with messages or counts, and traces without a call: there the name makes a call. */
export function withCopiedModel(contexts: Contexts, { spans = [] }: Conversation): Contexts {
  const models = new Map<unknown, string | undefined>(
    spans.filter(({ kind }) => kind === "llm").map(({ traceId, model }) => [traceId, model]),
  );
  const others = new Set<unknown>(spans.filter(({ kind }) => kind !== "llm").map(({ id }) => id));
  return changedRecords(contexts, (record) => {
    const model = models.get(record["traceId"]);
    if (model === undefined || !("name" in record) || !others.has(record["spanId"])) return record;
    const attributes = asObject(record["attributes"]);
    if (Object.keys(attributes).some((name) => evidence.test(name))) return record;
    return { ...record, attributes: { "gen_ai.request.model": model, ...attributes } };
  });
}

/** Gives each call of an application a span of a second service within it. */
export function withGateway(contexts: Contexts, original: Conversation): Contexts {
  const calls = callsThroughGateway(original).map(([first]) => first);
  const repeated = new Map<unknown, SpanFacts>(calls.map((call) => [call.id, call]));
  return changedEntries(contexts, (entries) => {
    const added = entries.flatMap((entry) => {
      const call = entry.key === "span" ? repeated.get(recordOf(entry)["spanId"]) : undefined;
      return call === undefined ? [] : withRecord(entry, gatewaySpanOf(call));
    });
    if (added.length === 0) return entries;
    const last = entries.at(-1)?.sequence ?? 0n;
    return [...entries, ...added.map((entry, at) => ({ ...entry, sequence: last + BigInt(at + 1) }))];
  });
}

/** Gives each call that has a random response id or has failed a trace of a second service, which lies within its time. */
export function gatewayTracesOf(original: Conversation): Contexts {
  const calls = callsThroughGateway(original).filter(
    ([{ callId = "", isError }]) => isError || looksRandom(callId),
  );
  const traces = calls.map((layers) => {
    const [call] = layers;
    // A client's span may be around several attempts, of which this call is the last.
    const { startNs } = layers.reduce((last, each) =>
      each.startNs > last.startNs && each.startNs < call.endNs ? each : last,
    );
    const traceId = Bun.hash(call.traceId + call.id)
      .toString(16)
      .padStart(32, "0");
    const within = { ...call, startNs: startNs + 1n, endNs: call.endNs - 1n, traceId };
    const entry = create(EntrySchema, { key: "span", sequence: 1n });
    return [
      `otel/traces/${traceId}`,
      [withRecord(entry, { ...gatewaySpanOf(within), parentSpanId: undefined })],
    ] as const;
  });
  return new Map(traces);
}

function callsThroughGateway({ spans = [] }: Conversation): Call<SpanFacts>[] {
  return callsOf(spans).filter(
    (layers) =>
      layers[0].kind === "llm" && layers.every(({ half, agentEvent }) => (half ?? agentEvent) === undefined),
  );
}

function gatewaySpanOf({
  traceId,
  id,
  startNs,
  endNs,
  isError,
  model,
  tokens,
  callId,
}: SpanFacts): JsonObject {
  return {
    traceId,
    spanId: Bun.hash(id).toString(16).padStart(16, "0"),
    parentSpanId: id,
    name: "chat",
    startTimeUnixNano: String(startNs),
    endTimeUnixNano: String(endNs),
    ...(isError && { status: { code: 2 } }),
    attributes: {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": model,
      "gen_ai.response.id": callId,
      "gen_ai.usage.input_tokens": tokens?.input ?? (isError ? 0 : undefined),
      "gen_ai.usage.output_tokens": tokens?.output ?? (isError ? 0 : undefined),
    },
    resource: { attributes: { "service.name": "gateway" } },
    scope: { name: "gateway" },
  };
}

export function withEmptyFailures(contexts: Contexts, { spans = [] }: Conversation): Contexts {
  const failed = new Set<unknown>(
    spans.flatMap(({ kind, isError, id }) => (kind === "llm" && isError ? id : [])),
  );
  return changedRecords(contexts, (record) =>
    "name" in record && failed.has(record["spanId"])
      ? { ...record, attributes: { "output.value": "null", ...asObject(record["attributes"]) } }
      : record,
  );
}
