/**
 * The operator's own names for the attributes of a service's spans, and the ones that apply to a record.
 *
 * @module
 */

import { segmentStartOf, serviceSegmentOf, tracePrefixOf } from "./trace-contexts.ts";

/** By fact: the value of its attribute. Flags, parameters and the manual follow this table. */
export const namedFacts = {
  user: "the id of the person",
  conversation: "the id of the conversation; A+B combines several attributes",
  question: "the user's words",
  answer: "the text that the user got",
  model: "the model of a call",
  prompt: "the input of a model's call, as a text or as messages",
  completion: "the output of a model's call",
  inputTokens: "the input tokens of a call",
  outputTokens: "the output tokens of a call",
  cachedTokens: "the input tokens that were read from the cache",
  cacheWriteTokens: "the input tokens that were written to the cache",
  reasoningTokens: "the output tokens that were spent on reasoning",
  tokens: "a provider's usage object, with all counts of a call",
  cost: "the cost of a call in US dollars",
  tool: "the name of the tool that a span runs",
  toolArguments: "the arguments of that tool",
  toolResult: "the result of that tool",
} as const;

export type NamedFact = keyof typeof namedFacts;
export const namedFactList = Object.keys(namedFacts) as readonly NamedFact[];

/** By fact: the name of an attribute, which may go on with a path into its JSON. */
export type AttributeNames = Readonly<Partial<Record<NamedFact, string>>>;

export interface Grouping {
  /** Applies to the records that were stored from this time until the next grouping. */
  readonly fromNs: bigint;
  /** As in `AttributeNames`. Empty for the built-in attributes. */
  readonly conversation: string;
}

export interface ServiceNames {
  /** Its `service.name`. */
  readonly service: string;
  /** The prefix under which its traces are stored. Empty for any. */
  readonly prefix: string;
  readonly names: AttributeNames;
  /** Oldest first. A stored trace keeps its conversation until it is regrouped, because only pointers lead from there to the trace. */
  readonly groupings: readonly Grouping[];
}

/** Survives a structured clone. */
export interface NameTable {
  /** The sequence of the last change; 0 without any, and outside a server. */
  readonly version: number;
  /** By the service's part of a context id. A row with a prefix comes after one without. */
  readonly byService: ReadonlyMap<string, readonly ServiceNames[]>;
}

export const noNames: NameTable = { version: 0, byService: new Map() };

export function nameTableOf(rows: readonly ServiceNames[], version = 0): NameTable {
  const byService = new Map<string, ServiceNames[]>();
  for (const row of rows.toSorted((one, other) => one.prefix.length - other.prefix.length)) {
    const key = serviceKeyOf(row.service);
    byService.set(key, [...(byService.get(key) ?? []), row]);
  }
  return { version, byService };
}

export function rowsIn({ byService }: NameTable): ServiceNames[] {
  return [...byService.values()].flat();
}

/** Returns undefined for none. */
export function distinctRows(rows: readonly ServiceNames[]): ServiceNames[] | undefined {
  if (rows.length === 0) return undefined;
  return [...new Map(rows.map((row) => [JSON.stringify([row.service, row.prefix]), row])).values()];
}

/** Takes the value of `service.name`. */
export function serviceKeyOf(service: unknown): string {
  return serviceSegmentOf(segmentStartOf(service));
}

/** Returns the rows for the records that a service has in a context: a trace, or its own, or that of one of its conversations. */
export function rowsFor(table: NameTable, serviceKey: string, contextId: string): ServiceNames[] {
  return (table.byService.get(serviceKey) ?? []).filter(
    ({ prefix }) =>
      prefix === "" ||
      prefix === tracePrefixOf(contextId) ||
      `${contextId}/`.startsWith(`${prefix}${serviceKey}/`),
  );
}

/** Without `storedAtNs`, the record is arriving now. */
export function namesAt(rows: readonly ServiceNames[], storedAtNs?: bigint): AttributeNames {
  let applied: AttributeNames = {};
  for (const { names, groupings } of rows) {
    const { conversation: _current, ...others } = names;
    const { conversation } = groupings.findLast(({ fromNs }) => fromNs <= (storedAtNs ?? fromNs)) ?? {};
    applied = { ...applied, ...others, ...(conversation ? { conversation } : {}) };
  }
  return applied;
}

/** Tells if stored traces may be in other conversations than the names give. */
export function needsRegrouping({ groupings }: Pick<ServiceNames, "groupings">): boolean {
  return groupings.some(({ fromNs }) => fromNs > 0n);
}

export function attributesOfConversation(conversation: string): string[] {
  return conversation.split("+");
}

/** Different values never give the same id. */
export function combinedId(values: readonly string[]): string {
  return values.map((value) => (values.length > 1 ? value.replaceAll(/[\\:]/g, "\\$&") : value)).join(":");
}

/** The reverse of {@link combinedId}. Returns undefined unless the id has so many values. */
export function valuesOfId(id: string, count: number): string[] | undefined {
  if (count === 1) return [id];
  const values = (id.match(/(?:\\.|[^\\:])+/gs) ?? []).map((value) => value.replaceAll(/\\(.)/gs, "$1"));
  return values.length === count && combinedId(values) === id ? values : undefined;
}

/** Returns a fact in another spelling, such as `input-tokens`. */
export function spelledFact(fact: string, separator: "-" | "_" | " "): string {
  return fact.replaceAll(/[A-Z]/g, (letter) => separator + letter.toLowerCase());
}

/** Returns the facts that have a name, in the order of the table. */
export function namedIn(names: Partial<Record<NamedFact, string | undefined>>): [NamedFact, string][] {
  return namedFactList.flatMap((fact): [NamedFact, string][] => (names[fact] ? [[fact, names[fact]]] : []));
}
