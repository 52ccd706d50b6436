/**
 * Sends recorded spans and log records to a server again. `recorded-tool-calls.json` has what three instrumentations of OpenAI's
 * Python client stored for one turn with a tool call.
 *
 * @module
 */

import { isJsonObject, type JsonObject, objectAt } from "../../src/core/json-values.ts";
import { post } from "../adapters/otel/requests.ts";
import conversations from "../search/documents/recorded-spans.json";
import toolCalls from "./recorded-tool-calls.json";

export const recordings: Readonly<Record<string, readonly JsonObject[]>> = { ...conversations, ...toolCalls };

function typed(value: unknown): object {
  if (Array.isArray(value)) return { arrayValue: { values: value.map(typed) } };
  if (isJsonObject(value)) return { kvlistValue: { values: pairsOf(value) } };
  if (typeof value === "number")
    return Number.isInteger(value) ? { intValue: value } : { doubleValue: value };
  return typeof value === "boolean" ? { boolValue: value } : value === null ? {} : { stringValue: value };
}

function pairsOf(attributes: JsonObject): object[] {
  return Object.entries(attributes).map(([key, value]) => ({ key, value: typed(value) }));
}

function withPairs(owner: JsonObject): object {
  return { ...owner, attributes: pairsOf(objectAt(owner, "attributes")) };
}

/** Takes records as they are stored. All get the resource of the first; OTLP ignores their own `resource` and `scope`. */
export function otlpRequestsOf(records: readonly JsonObject[]): Record<"traces" | "logs", object> {
  const resource = withPairs(objectAt(records[0] ?? {}, "resource"));
  const { spans = [], logRecords = [] } = Object.groupBy(records, (record) =>
    "name" in record ? "spans" : "logRecords",
  );
  const otlpOf = ({ events = [], body, ...rest }: JsonObject): object => ({
    ...withPairs(rest),
    events: (events as JsonObject[]).map(withPairs),
    body: body === undefined ? undefined : typed(body),
  });
  return {
    traces: { resourceSpans: [{ resource, scopeSpans: [{ spans: spans.map(otlpOf) }] }] },
    logs: { resourceLogs: [{ resource, scopeLogs: [{ logRecords: logRecords.map(otlpOf) }] }] },
  };
}

export async function send(url: string, records: readonly JsonObject[], prefix = "otel/"): Promise<void> {
  for (const [signal, request] of Object.entries(otlpRequestsOf(records))) {
    const answer = await post(`${url}/v1/${signal}`, JSON.stringify(request), { "ledger-prefix": prefix });
    if (!answer.ok) throw new Error(await answer.text(), { cause: answer.status });
  }
}

export const spanIdOf = (number: number): string => number.toString(16).padStart(16, "0");

/** Returns a run in which every tenth span is a step with nine calls. Spans end, and so arrive, before their parents. */
export function longRun(traceId: string, size: number, failed: readonly number[] = []): JsonObject[] {
  const at = (ms: number): string => `${1_798_000_000_000_000_000n + BigInt(ms) * 1_000_000n}`;
  return Array.from({ length: size }, (_, index) => {
    const number = index + 1;
    const isStep = number % 10 === 0;
    const isRoot = number === size;
    return {
      traceId,
      spanId: spanIdOf(number),
      parentSpanId: isRoot ? "" : spanIdOf(isStep ? size : Math.min(size, Math.ceil(number / 10) * 10)),
      name: isRoot ? "long run" : `${isStep ? "step" : "call"} ${number}`,
      startTimeUnixNano: at(isRoot ? 0 : isStep ? number - 10 : index),
      endTimeUnixNano: at(number),
      status: failed.includes(number) ? { code: 2, message: `refused ${number}` } : {},
      resource: { attributes: { "service.name": "batch" } },
    };
  });
}
