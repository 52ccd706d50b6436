/**
 * Finds the counts of tokens that a record has: in its attributes, in JSON within them, in its events and in its body. A count under
 * the name of a dialect is known. Any other is guessed by `vocabulary.ts`.
 *
 * @module
 */

import { asList, isJsonObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { lastResult } from "../../../core/last-result.ts";
import { decoded, decodedAttribute } from "./attributes.ts";
import { factNamed, knownCountOf } from "./dialects.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";
import { cachedByName, type Count, countNamed, isNamedApart, isNamedWhole, wordsOf } from "../vocabulary.ts";

export type Counts = Readonly<Partial<Record<Count, number>>>;

/** The counts that stand together in one place. */
export interface CountGroup {
  readonly counts: Counts;
  readonly isKnown: boolean;
  /** True for guessed names that begin as the known name of the input or the output does. */
  readonly isOfKnownFamily?: boolean;
}

interface Found {
  readonly name: string;
  readonly value: number;
  /** The lowest wins among the names of one count. */
  readonly rank: number;
}

const mentionsCount = /token|usage/i;
const countInJson = /(?:tokens?|usage|count)\w{0,24}"\s?:/i;
const index = /\.\d+(?:\.|$)/;
/** A request or a history may have the usage of earlier answers, and the words of a user, a model or a tool may be any JSON. */
const foreignWords =
  / (?:inputs?|prompts?|question|query|request|history|messages|arguments|args|content|parsed|tool (?:call )?(?:result|output|response))(?: (?:body|json|data|value|text))?$/;
const namesForeign = cachedByName((name) => foreignWords.test(wordsOf(name)));
const wordMembers: ReadonlySet<string> = new Set(["content", "parsed", "arguments", "args"]);
/** These bound the work for one record. */
const bounds = { jsonLength: 256 * 1024, pathLength: 200, depth: 4, events: 8 };

/** The one value for a place without counts, so that callers can skip it. */
export const noCounts: Counts = {};

/** Returns those under the names of dialects. */
export const knownCountsIn: (attributes: JsonObject) => Counts = lastResult((attributes: JsonObject) => {
  const found = new FoundCounts();
  for (const name in attributes) found.addKnown(name, attributes[name]);
  return found.counts();
});

/** Returns those under other names, without looking into JSON. */
export const guessedCountsIn: (attributes: JsonObject) => Counts = lastResult((attributes: JsonObject) => {
  const found = new FoundCounts();
  for (const name in attributes) found.addGuessed(name, attributes[name]);
  return found.wholeCounts();
});

export function hasSide({ input, output }: Counts): boolean {
  return (input ?? output) !== undefined;
}

/** Returns all but `knownCountsIn` its attributes, the known groups first. The last event of a stream has its final counts. */
export function furtherCountsOf({ record, attributes }: TelemetryRecord): CountGroup[] {
  const guessed = guessedCountsIn(attributes);
  const groups: CountGroup[] = [{ counts: guessed, isKnown: false }];
  if (guessed !== noCounts)
    groups.unshift({ counts: countsOfKnownFamily(attributes), isKnown: false, isOfKnownFamily: true });
  addJsonOf(attributes, groups);
  for (const event of asList(record["events"]).slice(-bounds.events).toReversed()) {
    if (!isJsonObject(event) || !isJsonObject(event["attributes"])) continue;
    addMembers(event["attributes"], "", groups, 0);
    if (!isOfMessage(event)) addJsonOf(event["attributes"], groups);
  }
  const body = mayHaveCounts(record["body"]) ? decoded(record["body"]) : undefined;
  if (isJsonObject(body)) addMembers(body, "", groups, bounds.depth);
  return groups
    .filter(({ counts }) => counts !== noCounts)
    .toSorted((one, other) => Number(other.isKnown) - Number(one.isKnown));
}

function countsOfKnownFamily(attributes: JsonObject): Counts {
  const familyOf = (name: string): string => name.slice(0, name.indexOf(".") + 1);
  const names = Object.keys(attributes).filter((name) => mayBeCount(attributes[name]));
  const sides = names.filter((name) => ["input", "output"].includes(knownCountOf(name)?.count ?? ""));
  const families = new Set(sides.map(familyOf));
  const found = new FoundCounts();
  for (const name of names) if (families.has(familyOf(name))) found.addGuessed(name, attributes[name]);
  return found.wholeCounts();
}

function isOfMessage({ name }: JsonObject): boolean {
  return /^gen_ai\.(?:\w+\.message|choice)$/.test(scalarText(name) ?? "");
}

/** Returns undefined unless the value is a whole number, or its digits. */
export function countIn(value: unknown): number | undefined {
  const digits = scalarText(value) ?? "";
  return /^\d{1,15}(?:\.0{1,6})?$/.test(digits) ? Number(digits) : undefined;
}

/** Calls `visit` with the path of each value that is no object, down to `depth` objects within `members`. */
function forEachMember(
  members: JsonObject,
  path: string,
  depth: number,
  visit: (name: string, value: unknown) => void,
): void {
  if (path.length > bounds.pathLength) return;
  for (const key in members) {
    const value = members[key];
    if (!isJsonObject(value)) visit(path + key, value);
    else if (depth > 0 && !wordMembers.has(key)) forEachMember(value, `${path}${key}.`, depth - 1, visit);
  }
}

function addJsonOf(attributes: JsonObject, groups: CountGroup[]): void {
  for (const name in attributes) {
    const value = attributes[name];
    const isObject = typeof value === "string" ? value.startsWith("{") : isJsonObject(value);
    if (!isObject || index.test(name)) continue;
    const fact = factNamed(name);
    if (fact !== undefined && fact !== "usage" && fact !== "runMetadata") continue;
    if (!mayHaveCounts(value, name) || namesForeign(name) !== false) continue;
    const members = decodedAttribute(attributes, name);
    if (isJsonObject(members)) addMembers(members, `${name}.`, groups, bounds.depth);
  }
}

/** Most values are spared the parsing. */
function mayHaveCounts(value: unknown, name = ""): boolean {
  if (typeof value !== "string") return isJsonObject(value);
  return value.length <= bounds.jsonLength && (mentionsCount.test(name) || countInJson.test(value));
}

/** Returns those of a provider's response that has no usage object. Only Ollama's is known: another may be an answer in JSON. */
export function countsInResponse(response: unknown): CountGroup {
  if (!isJsonObject(response) || typeof response["model"] !== "string")
    return { counts: noCounts, isKnown: false };
  const found = new FoundCounts();
  forEachMember(response, "", bounds.depth, (name, value) => found.addGuessed(name, value));
  return { counts: found.wholeCounts(), isKnown: "eval_count" in response };
}

function addMembers(members: JsonObject, path: string, groups: CountGroup[], depth: number): void {
  const [known, guessed] = [new FoundCounts(), new FoundCounts()];
  forEachMember(members, path, depth, (name, value) => {
    // The members of JSON may have the whole names of attributes.
    const own = name.slice(path.length);
    known.addKnown(knownCountOf(own) === undefined ? name : own, value);
    guessed.addGuessed(name, value);
  });
  groups.push({ counts: known.counts(), isKnown: true }, { counts: guessed.wholeCounts(), isKnown: false });
}

class FoundCounts {
  readonly #found = new Map<Count, Found>();

  addKnown(name: string, value: unknown): void {
    const known = mayBeCount(value) ? knownCountOf(name) : undefined;
    if (known !== undefined) this.#add(known.count, name, value, known.rank);
  }

  addGuessed(name: string, value: unknown): void {
    const count = mayBeCount(value) ? countNamed(name) : undefined;
    if (count !== undefined && !index.test(name) && knownCountOf(name) === undefined)
      this.#add(count, name, value, 0);
  }

  counts(): Counts {
    if (this.#found.size === 0) return noCounts;
    const counts: Partial<Record<Count, number>> = {};
    for (const [count, { value }] of this.#found) counts[count] = value;
    return counts;
  }

  /** Under a provider's own names, a part is beside the input or the output if it is so in the provider's response. */
  wholeCounts(): Counts {
    const counts = this.counts();
    const { input, output, total } = counts;
    if (input === undefined || total === input + (output ?? 0)) return counts;
    const apart = (count: Count): number => {
      const part = this.#found.get(count);
      return part !== undefined && isNamedApart(part.name) ? part.value : 0;
    };
    const includesCache = isNamedWhole(this.#found.get("input")?.name ?? "");
    return {
      ...counts,
      input: input + apart("toolInput") + (includesCache ? 0 : apart("cached") + apart("cacheWritten")),
      ...(output !== undefined && { output: output + apart("reasoning") }),
    };
  }

  #add(count: Count, name: string, stored: unknown, rank: number): void {
    const value = countIn(stored);
    if (value !== undefined && rank < (this.#found.get(count)?.rank ?? Infinity))
      this.#found.set(count, { name, value, rank });
  }
}

/** Spares the texts of a long history the look at their names. */
function mayBeCount(value: unknown): boolean {
  if (typeof value !== "string") return typeof value === "number" || typeof value === "bigint";
  return value.length <= 15 && value >= "0" && value < ":";
}
