/**
 * What a span's own attributes prove about the reason why it has no messages or no tokens.
 *
 * @module
 */

import { asObject, firstText, objectAt } from "../../../core/json-values.ts";
import { factName, factValue } from "./attributes.ts";
import { argumentsIn } from "./run-contents.ts";
import { tokensOfSpan } from "./span-usage.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

/** `unread`: it was sent under a name that no dialect has. */
export type Clue = "unread text" | "unread tokens" | "stream without usage" | "no output tokens";

const tokenName = /tokens?(?:$|[._]|[A-Z])|(?:^|[._])usage[._]/i;
const settingName = /max|limit|budget|time|first|per[._]|expir|auth|cost/i;
const countInJson = /"(?!max)\w*(?:tokens|TokenCount)"\s*:\s*[1-9]/i;
/** The texts below these are descriptions, errors and settings. */
const conventionalName =
  /^(?:gen_ai|llm|ai|langfuse|langsmith|traceloop|openinference|logfire|otel|http|url|user_agent|code|exception|error|db|gcp|litellm|mlflow|metadata|tool|agent)(?:\.|$)/;
const prose = /^[^[{]\S*\s\S+\s\S/;

/** Takes the span of a model, or one of no known kind. */
export function cluesOf(span: TelemetryRecord, hasMessages: boolean): Clue[] {
  const clues: Clue[] = [];
  const { attributes } = span;
  if (!hasMessages && Object.entries(attributes).some(isUnreadText)) clues.push("unread text");
  const { input = 0, output = 0 } = tokensOfSpan(span) ?? {};
  if (output === 0 && isWholeUsage(span, input)) clues.push("no output tokens");
  if (input + output > 0) return clues;
  if (Object.entries(attributes).some(isCountOfTokens)) clues.push("unread tokens");
  else if (isStreamWithoutUsage(span)) clues.push("stream without usage");
  return clues;
}

/** OpenLLMetry leaves out a count of 0, and with it the answer and its reason. */
function isWholeUsage({ attributes }: TelemetryRecord, tokens: number): boolean {
  return (
    Number(factValue(attributes, "totalTokens")) === tokens &&
    factName(attributes, "responseId") !== undefined
  );
}

function isUnreadText([name, value]: [string, unknown]): boolean {
  return typeof value === "string" && !conventionalName.test(name) && prose.test(value);
}

function isCountOfTokens([name, value]: [string, unknown]): boolean {
  if (settingName.test(name)) return false;
  if (tokenName.test(name) && Number(value) > 0) return true;
  // A history may have the usage of earlier answers.
  return typeof value === "string" && !/input|prompt|request/i.test(name) && countInJson.test(value);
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
