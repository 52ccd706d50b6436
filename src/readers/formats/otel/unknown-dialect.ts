/**
 * Guesses a model's call from attributes that no known dialect has, by the last words of their names and the shapes of their values.
 *
 * @module
 */

import { asList, asObject, type JsonObject } from "../../../core/json-values.ts";
import { lastResult } from "../../../core/last-result.ts";
import { decoded, factName } from "./attributes.ts";
import { type Fact, factNamed } from "./dialects.ts";
import { guessedCountsIn, hasSide, knownCountsIn } from "./sent-counts.ts";
import { namesKind, spanKindOf } from "./span-kind.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

/** The name of the attribute that seems to hold each. */
type Guess = Partial<Record<keyof typeof endings, string>>;

const endings = {
  model: /model(?:[._]?(?:name|id))?$/i,
  output: /(?:completion|answer|reply|response|outputs?)(?:[._]?(?:text|body|content|messages?))?$/i,
  input: /(?<!system[._]?)(?:prompt|question|messages|request|inputs?)(?:[._]?(?:text|body|content))?$/i,
};
const guessedFacts = Object.keys(endings) as (keyof Guess)[];
/** A known name is never guessed to be something else. */
const knownAs: Readonly<Record<keyof Guess, readonly Fact[]>> = {
  model: ["model", "requestedModel"],
  input: ["input", "inputMessages"],
  output: ["output", "outputMessages"],
};
/** A `model` may also be that of a device or a database. */
const languageModelWord = /llm|prompt|completion|question|(?:^|[._])(?:gen_?|open)?ai[._]/i;
const billedInput = /(?:prompt|input)[._]?tokens$|tokens[._](?:prompt|in(?:put)?)$/i;
const roleMember = /"role":\s*"(?:user|assistant|system|model)"/;

export const guessOf: (attributes: JsonObject) => Guess = lastResult((attributes: JsonObject): Guess => {
  const byName: Guess = {};
  const byShape: Guess = {};
  for (const [name, value] of Object.entries(attributes)) {
    const byWords = guessedFacts.find((each) => endings[each].test(name));
    const roles = rolesIn(value);
    const fact = roles.length === 0 ? byWords : sideOf(roles, byWords);
    const known = factNamed(name);
    if (fact === undefined || (known !== undefined && !knownAs[fact].includes(known))) continue;
    if (roles.length > 0) byShape[fact] ??= name;
    else if (isText(value)) byName[fact] ??= name;
  }
  return { ...byName, ...byShape };
});

export function isUnknownModelCall(span: TelemetryRecord): boolean {
  const { attributes, isGuessed } = span;
  if (isGuessed !== undefined) return isGuessed;
  if (spanKindOf(span) !== "other" || namesKind(attributes)) return false;
  const { input, output, model } = guessOf(attributes);
  const hasTokens = hasSide(knownCountsIn(attributes)) || hasCountsOfCall(attributes, output);
  if (hasTokens && (model ?? input) !== undefined) return true;
  if (input === undefined || factName(attributes, "input") !== undefined) return false;
  if (rolesIn(attributes[input]).length > 0) return true;
  return (model ?? output) !== undefined && languageModelWord.test(`${input}.${output}.${model}`);
}

/** An input without an answer may be a text that is only measured, unless its count has the name that providers give it. */
function hasCountsOfCall(attributes: JsonObject, answer: string | undefined): boolean {
  const { input, output } = guessedCountsIn(attributes);
  if (input === undefined) return output !== undefined;
  return (output ?? answer) !== undefined || Object.keys(attributes).some((name) => billedInput.test(name));
}

/** On a span that is marked as a model's call, a plain `input` with messages leaves no doubt, and neither does the `output` beside it. */
export function isPlainSide(span: TelemetryRecord, name: string | undefined): boolean {
  const { attributes } = span;
  const isMarked = namesKind(attributes) && spanKindOf(span) === "llm";
  return (name === "input" || name === "output") && isMarked && rolesIn(attributes["input"]).length > 0;
}

function isText(value: unknown): boolean {
  return typeof value === "string" && !/^(?:[\d.]*|true|false)$/i.test(value);
}

/** A history may begin with a greeting, or be trimmed to an answer. So only a list without a question is an output by its shape. */
function sideOf(roles: readonly unknown[], byName: keyof Guess | undefined): "input" | "output" {
  return byName === "output" || (roles[0] === "assistant" && !roles.includes("user")) ? "output" : "input";
}

/** Returns none unless the value is a message, a list of them, or a request. */
function rolesIn(stored: unknown): unknown[] {
  if (typeof stored === "string" ? !roleMember.test(stored) : typeof stored !== "object") return [];
  const value = decoded(stored);
  const list = asList(asObject(value)["messages"] ?? value);
  const { role, content, parts, text } = asObject(list[0] ?? value);
  if (role === undefined || (content ?? parts ?? text) === undefined) return [];
  return [role, ...list.slice(1).map((message) => asObject(message)["role"])];
}
