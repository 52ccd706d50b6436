/**
 * What the span of a model proves about a count of tokens that it lacks.
 *
 * @module
 */

import { asObject, firstText, objectAt } from "../../../core/json-values.ts";
import { factName, factValue } from "./attributes.ts";
import { argumentsIn } from "./run-contents.ts";
import { knownCountsIn } from "./sent-counts.ts";
import { tokensOfSpan } from "./span-usage.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

/** `no output`: the model has written nothing. `not asked for`: the request of a stream lacks the option for its usage. */
export type AbsentUsage = "no output" | "not asked for";

export function absentUsageOf(span: TelemetryRecord): AbsentUsage | undefined {
  const { input = 0, output = 0 } = tokensOfSpan(span) ?? {};
  if (output === 0 && isWholeUsage(span, input)) return "no output";
  return input + output === 0 && isStreamWithoutUsage(span) ? "not asked for" : undefined;
}

/** OpenLLMetry leaves out a count of 0, and with it the answer and its reason. */
function isWholeUsage({ attributes }: TelemetryRecord, tokens: number): boolean {
  return knownCountsIn(attributes).total === tokens && factName(attributes, "responseId") !== undefined;
}

/** Only the body of a request to OpenAI's chat API shows that the option is lacking. Other APIs always send the usage. */
function isStreamWithoutUsage({ attributes, record }: TelemetryRecord): boolean {
  const body = asObject(argumentsIn(factValue(attributes, "input")));
  const api = [objectAt(record, "scope")["name"], record["name"]].map((name) => firstText(name)).join(" ");
  return (
    /openai/i.test(api) &&
    body["stream"] === true &&
    Array.isArray(body["messages"]) &&
    objectAt(body, "stream_options")["include_usage"] !== true
  );
}
