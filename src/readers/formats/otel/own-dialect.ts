/**
 * Reads a record with the operator's own attribute names. They are a further row of `dialects.ts`, and come first: the value of such
 * an attribute takes the place of the first name that the table has for its fact.
 *
 * @module
 */

import {
  type AttributeNames,
  attributesOfConversation,
  combinedId,
  type NamedFact,
  namedIn,
  namesAt,
  type NameTable,
  rowsFor,
  serviceKeyOf,
} from "../../../core/attribute-names.ts";
import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import { attributeValue, conversationOf } from "./span-conversation.ts";
import { linkScopeName, tracePrefixOf } from "../../../core/trace-contexts.ts";
import { decoded, factList, factName } from "./attributes.ts";
import { type Fact, namesOf } from "./dialects.ts";
import { guessedCountsIn, knownCountsIn } from "./sent-counts.ts";
import { spanKindOf } from "./span-kind.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";
import { guessOf, isUnknownModelCall } from "./unknown-dialect.ts";

/** Gives a record of one context the names of its service. Without `storedAtNs`, the record is arriving now. */
export type OwnDialect = (record: TelemetryRecord, storedAtNs?: bigint) => TelemetryRecord;

type Values = Partial<Record<NamedFact, unknown>>;

export const noOwnDialect: OwnDialect = (record) => record;

/** A span with one of these is a call of a model, unless its instrumentation names another kind. */
const factsOfCalls = {
  model: "model",
  inputTokens: "inputTokens",
  outputTokens: "outputTokens",
  cachedTokens: "cachedTokens",
  cacheWriteTokens: "cacheWrittenTokens",
  reasoningTokens: "reasoningTokens",
  tokens: "usage",
  cost: "cost",
} as const satisfies Partial<Record<NamedFact, Fact>>;

const factsOfGuess = {
  model: "model",
  input: "prompt",
  output: "completion",
} as const satisfies Record<string, NamedFact>;

/** An application may copy the question to all spans of a turn, and these have an input of their own. */
const kindsWithoutTalk: ReadonlySet<string> = new Set(["tool", "retriever", "reranker", "embedding"]);

export function ownDialectOf(table: NameTable, contextId: string): OwnDialect {
  if (table.byService.size === 0) return noOwnDialect;
  const isTrace = tracePrefixOf(contextId) !== undefined;
  return (record, storedAtNs) => {
    const rows = rowsFor(table, serviceKeyOf(record.resourceAttributes["service.name"]), contextId);
    if (rows.length === 0 || objectAt(record.record, "scope")["name"] === linkScopeName) return record;
    const { conversation, ...names } = namesAt(rows, storedAtNs);
    const named = withFacts(record, names);
    // A record without a trace stays in the context in which it is stored.
    if (conversation === undefined || !isTrace) return named;
    return { ...named, ownConversation: { name: ownConversationOf(record, conversation) } };
  };
}

/** Takes a record that has passed its `OwnDialect`. */
export function conversationNameOf(record: TelemetryRecord): string | undefined {
  const { ownConversation, attributes, resourceAttributes } = record;
  return ownConversation === undefined
    ? conversationOf(attributes, resourceAttributes)
    : ownConversation.name;
}

/** Returns the value that a record has for a fact under the name. */
export function valueOfFact(record: TelemetryRecord, fact: NamedFact, name: string): unknown {
  if (fact === "conversation") return ownConversationOf(record, name);
  return fact === "user" ? idAt(record, name) : valueAt(record.attributes, name);
}

/** A part alone, such as a session's number without its customer, would mix the chats of different people. */
function ownConversationOf(record: TelemetryRecord, conversation: string): string | undefined {
  const values = attributesOfConversation(conversation).map((name) => idAt(record, name));
  return values.every((value) => value !== undefined) ? combinedId(values) : undefined;
}

function idAt({ attributes, resourceAttributes }: TelemetryRecord, name: string): string | undefined {
  const value = valueAt(attributes, name) ?? valueAt(resourceAttributes, name);
  return typeof value === "boolean" ? undefined : scalarText(value);
}

/** The name may go on with a path into the attribute's object or JSON. */
function valueAt(attributes: JsonObject, name: string): unknown {
  for (let end = name.length; end > 0; end = name.lastIndexOf(".", end - 1)) {
    const attribute = name.slice(0, end);
    if (!Object.hasOwn(attributes, attribute)) continue;
    const path = end === name.length ? [] : name.slice(end + 1).split(".");
    const value = path.reduce(memberOf, attributeValue(attributes, attribute));
    if (value !== undefined && value !== null && value !== "") return value;
  }
  return undefined;
}

function memberOf(stored: unknown, name: string): unknown {
  const value = decoded(stored);
  const hasMembers = isJsonObject(value) || (Array.isArray(value) && /^\d+$/.test(name));
  return hasMembers && Object.hasOwn(value, name) ? (value as JsonObject)[name] : undefined;
}

function withFacts(record: TelemetryRecord, names: AttributeNames): TelemetryRecord {
  const values: Values = {};
  for (const [fact, name] of namedIn(names)) values[fact] = valueOfFact(record, fact, name);
  if (Object.values(values).every((value) => value === undefined)) return record;
  const guessed = guessedValuesOf(record, names);
  const hasGuessedCounts = guessesCounts(record, names);
  const attributes = withoutReplacedLists(record.attributes, values);
  for (const [fact, value] of factsFrom(record, { ...values, ...guessed }, hasGuessedCounts))
    if (value !== undefined) attributes[namesOf(fact)[0] ?? ""] = value;
  return {
    ...record,
    attributes,
    hasOwnUser: values.user !== undefined,
    isGuessed: hasGuessedCounts || Object.keys(guessed).length > 0,
  };
}

/** A list of messages would come before the input or the output that an own name gives. */
function withoutReplacedLists(
  attributes: JsonObject,
  { prompt, completion }: Values,
): Record<string, unknown> {
  const lists = [
    ...(prompt === undefined ? [] : namesOf("inputMessages")),
    ...(completion === undefined ? [] : namesOf("outputMessages")),
  ];
  if (lists.length === 0) return { ...attributes };
  const isKept = (name: string): boolean => !lists.some((list) => `${name}.`.startsWith(`${list}.`));
  return Object.fromEntries(Object.entries(attributes).filter(([name]) => isKept(name)));
}

/** The facts without an own name are still guessed. */
function guessedValuesOf(record: TelemetryRecord, names: AttributeNames): Values {
  if (!isUnknownModelCall(record)) return {};
  const guess = guessOf(record.attributes);
  const isNamed = (attribute: string): boolean =>
    Object.values(names).some((name) => `${name}.`.startsWith(`${attribute}.`));
  const values: Values = {};
  for (const [guessed, fact] of Object.entries(factsOfGuess)) {
    const attribute = guess[guessed as keyof typeof factsOfGuess];
    if (attribute !== undefined && names[fact] === undefined && !isNamed(attribute))
      values[fact] = record.attributes[attribute];
  }
  return values;
}

function guessesCounts(record: TelemetryRecord, names: AttributeNames): boolean {
  if (names.tokens !== undefined || !isUnknownModelCall(record)) return false;
  const { input, output } = { ...guessedCountsIn(record.attributes), ...knownCountsIn(record.attributes) };
  return (
    (input !== undefined && names.inputTokens === undefined) ||
    (output !== undefined && names.outputTokens === undefined)
  );
}

function* factsFrom(
  record: TelemetryRecord,
  values: Values,
  hasGuessedCounts: boolean,
): Generator<[Fact, unknown], void> {
  const told = spanKindOf(record);
  const kind = told !== "other" ? told : hasGuessedCounts ? "llm" : kindBy(values);
  yield ["user", values.user];
  if (kind !== told) yield ["operation", kind];
  if (kind === "tool") {
    yield ["tool", values.tool];
    yield ["input", values.toolArguments];
    yield ["output", values.toolResult];
  } else for (const [named, fact] of Object.entries(factsOfCalls)) yield [fact, values[named as NamedFact]];
  if (kindsWithoutTalk.has(kind)) return;
  const { question, answer, prompt, completion } = values;
  if (kind !== "llm") {
    yield ["input", asMessages(question, "user")];
    yield ["output", asMessages(answer, "assistant")];
    return;
  }
  const lacks = (side: Fact, list: Fact): boolean =>
    (factName(record.attributes, side) ?? factList(record.attributes, list)) === undefined;
  const [input, output] = [spokenOr(prompt, question), spokenOr(completion, answer)];
  if (prompt !== undefined || lacks("input", "inputMessages")) yield ["input", asMessages(input, "user")];
  if (completion !== undefined || lacks("output", "outputMessages"))
    yield ["output", asMessages(output, "assistant")];
}

/** A prompt of one text may have documents around the user's words. Messages also tell the history and the calls of tools. */
function spokenOr(recorded: unknown, spoken: unknown): unknown {
  return isText(recorded) ? (spoken ?? recorded) : (recorded ?? spoken);
}

function kindBy(values: Values): string {
  const { tool, prompt, completion } = values;
  const ofCall = Object.keys(factsOfCalls).filter((fact) => values[fact as NamedFact] !== undefined);
  // The model may be copied to all spans of a turn.
  if (tool !== undefined && ofCall.every((fact) => fact === "model")) return "tool";
  return ofCall.length > 0 || (prompt ?? completion) !== undefined ? "llm" : "other";
}

function asMessages(value: unknown, role: string): unknown {
  return isText(value) ? [{ role, content: scalarText(value) }] : value;
}

/** A text is one whatever it looks like, unless it is the JSON of messages, or of a provider's request or response. */
function isText(value: unknown): boolean {
  const text = scalarText(value);
  return text !== undefined && !(/^\s*[[{]/.test(text) && /"(?:role|choices|candidates)"\s*:/.test(text));
}
