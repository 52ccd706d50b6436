/**
 * Some instrumentations tell a streamed call in two halves, as Logfire does: a span that ends when the stream begins, and beside it a
 * span without duration that repeats the request and has the outcome.
 *
 * @module
 */

import { firstText, type JsonObject } from "../../../core/json-values.ts";
import { factName } from "./attributes.ts";
import type { SpanFacts, StreamHalf } from "./span-facts.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

const secondsMax = 86_400;

/** Takes the facts of a model's span. */
export function withStreamHalf(facts: SpanFacts, { attributes }: TelemetryRecord): SpanFacts {
  const isOutcome = facts.startNs === facts.endNs;
  if (!isOutcome && !lacksOutcome(facts, attributes)) return facts;
  const request = factName(attributes, "inputMessages") ?? factName(attributes, "input");
  const requestLength = firstText(attributes[request ?? ""])?.length ?? 0;
  const isLogfire = "request_data" in attributes;
  if (isOutcome) {
    const startNs = facts.endNs - (isLogfire ? nanosecondsIn(attributes["duration"]) : 0n);
    return { ...facts, startNs, half: { side: "outcome", requestLength } };
  }
  // Without a span around them, the halves are in two traces that nothing links, and the outcome stands for the call.
  if (isLogfire && facts.parentId === "") return { ...facts, kind: "other" };
  return { ...facts, half: { side: "request", requestLength } };
}

function lacksOutcome({ isError, tokens, callId }: SpanFacts, attributes: JsonObject): boolean {
  const output = factName(attributes, "outputMessages") ?? factName(attributes, "output");
  return !isError && (tokens ?? callId ?? output) === undefined;
}

function nanosecondsIn(seconds: unknown): bigint {
  return typeof seconds === "number" && seconds > 0 && seconds < secondsMax
    ? BigInt(Math.round(seconds * 1e9))
    : 0n;
}

/** The calls that wait for the outcome of their streams. It takes the calls in the order of their starts. */
export class OpenStreams<Call extends readonly SpanFacts[]> {
  readonly #byRequest = new Map<string, Call[]>();

  open(call: Call, layers: readonly SpanFacts[]): void {
    const key = keyOf(layers, "request");
    if (key === undefined) return;
    const waiting = this.#byRequest.get(key);
    if (waiting === undefined) this.#byRequest.set(key, [call]);
    else waiting.push(call);
  }

  /** Returns the latest call with the same request. An earlier one may be that of a stream which was never read. */
  close(layers: readonly SpanFacts[]): Call | undefined {
    return this.#byRequest.get(keyOf(layers, "outcome") ?? "")?.pop();
  }
}

function keyOf(layers: readonly SpanFacts[], side: StreamHalf["side"]): string | undefined {
  const span = layers.find(({ half }) => half?.side === side);
  return span && `${span.traceId} ${span.parentId} ${span.scope} ${span.half?.requestLength}`;
}
