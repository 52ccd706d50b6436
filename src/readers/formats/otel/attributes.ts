/**
 * Reads attributes that hold JSON, or that a list is spread over. The results for the last record are kept, because its fields,
 * facts and contents are asked for one after the other.
 *
 * @module
 */

import { asList, type JsonObject } from "../../../core/json-values.ts";
import { lastResult } from "../../../core/last-result.ts";
import { parsedAsWritten } from "../../../core/payload.ts";
import { mayBeJson } from "../values.ts";
import { type Fact, namesOf } from "./dialects.ts";
import { repeatedItems } from "./repeated-items.ts";
import { attributeText } from "./telemetry-record.ts";

/** The members of a spread value, by the steps of their names. */
type Branch = Map<string, unknown>;

const valuesMax = 1_000_000;
const spreadDepthMax = 12;
const firstIndex = /\.\d+(?:\.|$)/;

/** Returns the value of a string that is JSON; any other value as it is. */
export function decoded(value: unknown): unknown {
  if (!mayBeJson(value)) return value;
  return repeatedItems()?.parsed(value) ?? parsedAsWritten(value, valuesMax) ?? value;
}

/** Returns what `unwrap` finds in a value, or in the JSON of a string. If that is the whole object or list, the string stays. */
export function unwrapped(given: unknown, unwrap: (value: unknown) => unknown): unknown {
  const value = decoded(given);
  const inner = unwrap(value);
  return inner === value && typeof value === "object" ? given : inner;
}

const decodedValuesOf = lastResult<JsonObject, Map<string, unknown>>(() => new Map());

export function decodedAttribute(attributes: JsonObject, name: string | undefined): unknown {
  if (name === undefined || attributes[name] === undefined) return undefined;
  const values = decodedValuesOf(attributes);
  if (!values.has(name)) values.set(name, decoded(attributes[name]));
  return values.get(name);
}

/** Returns the first attribute that tells the fact. */
export function factName(attributes: JsonObject, fact: Fact): string | undefined {
  return namesOf(fact).find((name) => attributes[name] !== undefined);
}

export function factText(attributes: JsonObject, fact: Fact): string | undefined {
  return attributeText(attributes, namesOf(fact));
}

export function factValue(attributes: JsonObject, fact: Fact): unknown {
  return decodedAttribute(attributes, factName(attributes, fact));
}

/** Returns a list in either of its forms. Under a name that is also one of `except`, only a spread list counts. */
export function factList(attributes: JsonObject, fact: Fact, except?: Fact): unknown {
  for (const name of namesOf(fact)) {
    const isWhole = attributes[name] !== undefined && !(except && namesOf(except).includes(name));
    if (isWhole) return decodedAttribute(attributes, name);
    const spread = spreadListOf(attributes, name);
    if (spread !== undefined) return spread;
  }
  return undefined;
}

export function spreadListOf(attributes: JsonObject, name: string): unknown {
  const members = spreadNamesOf(attributes).get(name);
  return members && (withKnownItems(attributes, name, members) ?? gathered(attributes, name, members));
}

export function hasSpreadList(attributes: JsonObject): boolean {
  return spreadNamesOf(attributes).size > 0;
}

/** The names that have an index, by their part before it. */
const spreadNamesOf = lastResult((attributes: JsonObject): Map<string, string[]> => {
  const lists = new Map<string, string[]>();
  for (const name of Object.keys(attributes)) {
    const end = name.search(firstIndex);
    if (end < 0) continue;
    const list = name.slice(0, end);
    const members = lists.get(list);
    if (members === undefined) lists.set(list, [name]);
    else members.push(name);
  }
  return lists;
});

/** Returns undefined unless the names come item by item, in order. */
function withKnownItems(
  attributes: JsonObject,
  list: string,
  members: readonly string[],
): unknown[] | undefined {
  const known = repeatedItems();
  if (known === undefined) return undefined;
  const items: unknown[] = [];
  for (let from = 0, to = 0; from < members.length; from = to) {
    const index = `.${items.length}.`;
    while (members[to]?.startsWith(index, list.length) === true) to += 1;
    if (to === from) return undefined;
    const names = members.slice(from, to);
    items.push(known.spread(attributes, names, () => asList(gathered(attributes, list, names))[0]));
  }
  return items;
}

function gathered(attributes: JsonObject, list: string, members: readonly string[]): unknown {
  const root: Branch = new Map();
  for (const name of members) {
    const path = name.slice(list.length + 1).split(".", spreadDepthMax);
    const last = path.pop() ?? "";
    let branch = root;
    for (const step of path) {
      if (!(branch.get(step) instanceof Map)) branch.set(step, new Map());
      branch = branch.get(step) as Branch;
    }
    branch.set(last, attributes[name]);
  }
  return plainValueOf(root);
}

function plainValueOf(node: unknown): unknown {
  if (!(node instanceof Map)) return node;
  const members = Array.from(node as Branch, ([name, value]) => [name, plainValueOf(value)] as const);
  if (!members.every(([name]) => /^\d+$/.test(name))) return Object.fromEntries(members);
  return members.sort(([one], [other]) => Number(one) - Number(other)).map(([, value]) => value);
}
