/**
 * The values in an entry, and the paths to them. Citations in files rest on these rules, which know no framework: never change
 * the value at a path.
 *
 * @module
 */

import { joinBytes, partListType } from "../../client/split-value.ts";
import { firstIndexWhere } from "../../core/bisect.ts";
import { digitsOf, parseExactJson, parseWrittenNumbers } from "../../core/exact-json.ts";
import { scanJson } from "../../core/json-scan.ts";
import { unpackValue } from "../../core/msgpack-value.ts";
import { typeName } from "../../core/readable-payload.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { textIfUtf8 } from "../../core/utf8.ts";
import { mayHaveSpellings } from "../../core/written-numbers.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { isPartEntry } from "../../readers/formats/split-value.ts";

/** A name of a member, an index of a list, or null to read a string as JSON. */
export type Step = string | number | null;

/**
 * Called for each value, after its members. `path` changes afterwards. `weight` is the same for equal values, and less for any
 * value within.
 */
export type Visit = (value: unknown, path: readonly Step[], weight: number) => void;

const bounds = { depthMax: 512, valuesMax: 1_000_000 };
/** Levels of JSON inside strings. */
const embeddingsMax = 4;
/** Of the extensions 0 to 7, with which LangGraph writes objects, only that for arrays of NumPy has no msgpack inside. */
const isNested = (code: number): boolean => code <= 7 && code !== 6;

/** The entries of one context, which may lack some sequences. */
export class ContextValues {
  readonly #entries: readonly Entry[];
  #parts: Map<string, Entry[]> | undefined;

  constructor(entries: readonly Entry[]) {
    this.#entries = entries;
  }

  /**
   * Returns the JSON, msgpack or text of an entry, with all parts of a split value. Undefined for other bytes, or no entry. `opaque`
   * stands for bytes within msgpack.
   */
  valueAt(sequence: number, opaque: unknown = null): unknown {
    const entry = this.#entryAt(sequence);
    if (entry === undefined || entry.erased !== undefined) return undefined;
    const payload = isList(entry)
      ? joinBytes(this.#partsOf(entry).map((part) => part.payload))
      : entry.payload;
    if (entry.metadata["type"] === "msgpack")
      return unpackValue(payload, { ...bounds, opaque, isNested, extensionOf: (_, content) => content });
    const text = textIfUtf8(payload)?.replace(/^\uFEFF/, "");
    const json = text === undefined ? undefined : parsedJson(text);
    return json === undefined ? text : json;
  }

  /** Returns the entries that the value at a sequence is read from. */
  entriesAt(sequence: number): Entry[] {
    const entry = this.#entryAt(sequence);
    if (entry === undefined) return [];
    return isList(entry) ? [...this.#partsOf(entry), entry] : [entry];
  }

  /** Returns the parts of split values. An orphan lacks the entry that joins it, as after an aborted write. */
  parts(): Map<Entry, "joined" | "orphan"> {
    const joined = new Set(this.#entries.filter(isList).flatMap((list) => this.#partsOf(list)));
    return new Map(
      this.#entries.filter(isPartEntry).map((part) => [part, joined.has(part) ? "joined" : "orphan"]),
    );
  }

  #entryAt(sequence: number): Entry | undefined {
    const entries = this.#entries;
    const entry = entries[firstIndexWhere(entries.length, (at) => (entries[at]?.sequence ?? 0n) >= sequence)];
    return Number(entry?.sequence) === sequence ? entry : undefined;
  }

  #partsOf(list: Entry): Entry[] {
    const { partsKey, parts: count } = Object(parsedJson(textIfUtf8(list.payload) ?? "")) as Record<
      string,
      unknown
    >;
    this.#parts ??= Map.groupBy(this.#entries.filter(isPartEntry), ({ key }) => key);
    const parts = this.#parts.get(String(partsKey)) ?? [];
    const end = firstIndexWhere(parts.length, (at) => (parts[at]?.sequence ?? 0n) > list.sequence);
    return typeof count === "number" && count <= end ? parts.slice(end - count, end) : [];
  }
}

function isList({ metadata }: Entry): boolean {
  return metadata[typeName] === partListType;
}

/** Returns undefined for text that is no JSON, or is past a limit. */
export function parsedJson(text: string): unknown {
  const parse = mayHaveSpellings(text) ? parseWrittenNumbers : JSON.parse;
  return unlessThrown((): unknown =>
    scanJson(text, bounds.depthMax).values > bounds.valuesMax ? undefined : parse(text),
  );
}

/** Returns the JSON in a string that holds an object, a list or a string. */
export function embeddedIn(text: string): unknown {
  return /^\s*["[{]/.test(text) ? parsedJson(text) : undefined;
}

/** Tells an object or a list from other values, among them numbers that are kept as their digits. */
export function isContainer(value: unknown): value is object {
  return typeof value === "object" && value !== null && digitsOf(value) === undefined;
}

/** Returns a string as it is, and any other value as compact JSON with its numbers as they are written. */
export function writtenText(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** As {@link writtenText}, with the shortest spelling of each double: `19.9` for `19.90`. Long integers keep their digits. */
export function valueText(value: unknown): string {
  const text = writtenText(value);
  return typeof value !== "string" && mayHaveSpellings(text)
    ? JSON.stringify(parseExactJson(` ${text}`))
    : text;
}

/** Returns the {@link valueText} of the JSON in a text; any other text as it is. */
export function compactText(text: string): string {
  return valueText(embeddedIn(text) ?? text);
}

/** Visits all values, also those of JSON in strings. Returns the weight of `root`. */
export function walk(root: unknown, visit: Visit): number {
  const path: Step[] = [];
  const below = (step: Step, value: unknown, embeddings: number): number => {
    path.push(step);
    const weight = weigh(value, embeddings);
    path.pop();
    return weight;
  };
  const weigh = (value: unknown, embeddings: number): number => {
    let weight = 1;
    if (typeof value === "string") {
      weight += value.length;
      const embedded = embeddings < embeddingsMax ? embeddedIn(value) : undefined;
      if (embedded !== undefined) below(null, embedded, embeddings + 1);
    } else if (isContainer(value))
      for (const [step, member] of Array.isArray(value) ? value.entries() : Object.entries(value))
        weight += below(step, member, embeddings);
    visit(value, path, weight);
    return weight;
  };
  return root === undefined ? 0 : weigh(root, 0);
}

/** Like {@link walk}, without objects, lists, and the strings that hold JSON. */
export function walkScalars(root: unknown, visit: (value: unknown, path: readonly Step[]) => void): void {
  /** The length of the path of the last value. Members come first, so a string after a longer path was JSON. */
  let depth = 0;
  walk(root, (value, path) => {
    const hasMembers = depth > path.length;
    depth = path.length;
    if (!hasMembers && !isContainer(value)) visit(value, path);
  });
}

/** Returns a search for the values whose {@link writtenText} or {@link valueText} is one of `texts`. Its work is proportional to the searched value. */
export function finderOf(
  texts: ReadonlySet<string>,
): (root: unknown, onFound: (text: string, path: readonly Step[], isWritten: boolean) => void) => void {
  const weights = new Set(Array.from(texts, (text) => walk(embeddedIn(text), () => {})));
  return (root, onFound) => {
    walk(root, (value, path, weight) => {
      if (isContainer(value) && !weights.has(weight)) return;
      const [text, written] = [valueText(value), writtenText(value)];
      if (texts.has(text)) onFound(text, path, false);
      if (written !== text && texts.has(written)) onFound(written, path, true);
    });
  };
}

/** Like {@link finderOf}, also for the other spellings of JSON. */
export function copyFinderOf(texts: readonly string[]): ReturnType<typeof finderOf> {
  return finderOf(new Set([...texts, ...texts.map(compactText)]));
}
