/**
 * Names what a file holds beyond its page, for the person who is about to hand it over. It gives names and places, never values.
 *
 * @module
 */

import { partsKeyPrefix } from "../../client/split-value.ts";
import { counted } from "../../core/counted.ts";
import { authorMetadataName, causesMetadataName, reservedMetadataPrefix } from "../../core/entry.ts";
import { erasesMetadataName } from "../../core/erasure.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import type { Disclosure } from "../formats/format.ts";
import { disclosureOf } from "../formats/formats.ts";
import { pointedTrace } from "../formats/otel/pointers.ts";
import type { Citation } from "./citation.ts";
import { entriesWithWordings } from "./earlier-wordings.ts";
import type { Disclosed } from "./open.ts";
import type { ReadDisclosed } from "./read-disclosed.ts";
import { type Place, placeText, type Reading, textsOf } from "./reading.ts";
import { ContextValues, embeddedIn, isContainer, type Step, valueText, walk } from "./values.ts";

/** Some entries of a file. */
export interface Holding {
  readonly name: string;
  readonly entries: number;
  /** The first of them, as CTX@SEQ. */
  readonly places: readonly string[];
}

export interface BeyondPage {
  /** Entries that are neither messages nor the framework's, by key. */
  readonly notes: readonly Holding[];
  /** Entries that have an earlier wording of a rewritten message, if there are any. */
  readonly earlierWordings: readonly Holding[];
  /** The framework's entries that cannot be decoded, if there are any. */
  readonly unreadable: readonly Holding[];
  /** Fields and metadata whose values the page does not show. Names that suggest a secret come first. */
  readonly fields: readonly Holding[];
}

export interface PageFacts {
  /** The reading of the whole conversation. */
  readonly whole: ReadDisclosed;
  /** The file's reading, with its texts and with their citations. */
  readonly reading: Reading;
  readonly cited: Reading<Citation>;
  readonly disclosed: Disclosed;
}

const placesMax = 100;
const namesMax = 10_000;
const secretName = /(?:key|secret|passw|credential|authoriz|bearer|cookie)[^.]*$|token$/i;
/** The last name of a field that has an id, a time or a type of the framework, or is a count of tokens. */
const bookkeeping = new RegExp(
  [
    /(?:^|\.)(?:id|uuid|lc|type|role|kind|part_kind|object|index|version|content-type|mime_type)$/,
    /(?:^|[._])(?:timestamp|created|(?:created|updated)_at|finish_?reasons?|stop_reason)$|UnixNano$/,
    /(?:^|[._])(?:parent|trace|span|parentSpan|call|tool_?call|tool_use|run|message|response|request|invocation|turn|prompt|session)_?(?:id|uuid)$/,
    /(?:^|[._])(?:usage|usage_metadata|token_usage|token_count|usage_details)\.|tokens$|(?:^|\.)(?:telemetry\.sdk|scope)\./,
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);
const wrappers = new Set(["kwargs", "attributes"]);

export async function beyondPageOf(facts: PageFacts): Promise<BeyondPage> {
  const { whole, reading, disclosed } = facts;
  const disclosure = disclosureOf(whole.conversation.source);
  const members = new Map(whole.conversation.members.map((member) => [member.contextId, member]));
  const isShown = shownValuesOf(facts);
  const [notes, earlierWordings, unreadable, fields] = [new Tally(), new Tally(), new Tally(), new Tally()];
  for (const [contextId, entries] of disclosed) {
    const values = new ContextValues(entries);
    const [foreign, undecoded] = [
      new Set(members.get(contextId)?.foreign),
      new Set(members.get(contextId)?.unreadable),
    ];
    for (const entry of entries) {
      const place = { contextId, sequence: Number(entry.sequence) };
      const isPart = entry.key.startsWith(partsKeyPrefix) && "part" in entry.metadata;
      if (entry.erased || erasesMetadataName in entry.metadata || isPart) continue;
      if (foreign.has(entry.sequence) && pointedTrace(contextId, entry) === undefined)
        notes.add(entry.key, place);
      else if (undecoded.has(entry.sequence)) unreadable.add("", place);
      else {
        const isOnPage = (value: unknown, path: readonly Step[]): boolean => isShown(value, place, path);
        for (const name of unshownFields(entry, values.valueAt(place.sequence), isOnPage, disclosure))
          fields.add(name, place);
      }
    }
  }
  for (const place of await entriesWithWordings({ ...whole, reading }, disclosed))
    earlierWordings.add("", place);
  const isSecret = ({ name }: Holding): number => Number(secretName.test(name));
  return {
    notes: notes.holdings(),
    earlierWordings: earlierWordings.holdings(),
    unreadable: unreadable.holdings(),
    fields: fields.holdings().toSorted((a, b) => isSecret(b) - isSecret(a) || Number(a.name > b.name) - 0.5),
  };
}

/** Returns one line for each kind of content. With more than `namesShown` names of one kind, it says how many it leaves out. */
export function beyondPageLines(
  { notes, earlierWordings, unreadable, fields }: BeyondPage,
  namesShown: number,
): string[] {
  const where = ({ entries, places }: Holding, shown = 3): string =>
    places.slice(0, shown).join(", ") + (entries > shown ? ` and ${entries - shown} more` : "");
  const some = (holdings: readonly Holding[], textOf: (holding: Holding) => string): string =>
    holdings.slice(0, namesShown).map(textOf).join(", ") +
    (holdings.length > namesShown ? `, and ${counted(holdings.length - namesShown, "more name")}` : "");
  const { secret = [], other = [] } = Object.groupBy(fields, ({ name }) =>
    secretName.test(name) ? "secret" : "other",
  );
  return [
    secret.length > 0 &&
      `fields that may be secrets: ${some(secret, (each) => `${each.name} (${where(each)})`)}`,
    notes.length > 0 &&
      `notes and other entries that are no messages, by key: ${some(notes, (each) => `${JSON.stringify(each.name)} (${where(each)})`)}`,
    ...earlierWordings.map(
      (each) => `earlier wordings of rewritten messages, which may have been redacted: ${where(each)}`,
    ),
    ...unreadable.map((each) => `entries that cannot be decoded, such as encrypted ones: ${where(each)}`),
    other.length > 0 && `fields: ${some(other, ({ name }) => name)}`,
  ].filter((line) => line !== false);
}

/** Returns a test for the scalar values that the page shows. */
function shownValuesOf({
  reading,
  cited,
}: PageFacts): (value: unknown, place: Place, path: readonly Step[]) => boolean {
  const shown = new Set([reading.user, ...reading.members.map(({ contextId }) => contextId)]);
  for (const { agent, model, parts } of reading.messages)
    for (const name of [agent, model, ...parts.map((part) => part.name)]) shown.add(name);
  for (const { text } of textsOf(reading.messages)) {
    shown.add(text);
    walk(embeddedIn(text), (value) => {
      if (!isContainer(value)) shown.add(valueText(value));
    });
  }
  // The chunks of a stream. A picture's contents are shown too, or the page says that the file has them.
  const keyOf = (place: Place, path: readonly Step[]): string =>
    JSON.stringify([place.contextId, place.sequence, path]);
  const quotes = [...textsOf(cited.messages)].flatMap(({ text }) =>
    "file" in text ? [text.file] : "quotes" in text && text.quotes.length > 1 ? text.quotes : [],
  );
  const quoted = new Set(quotes.map((quote) => keyOf(quote, quote.path)));
  return (value, place, path) =>
    shown.has(valueText(value)) || (quoted.size > 0 && quoted.has(keyOf(place, path)));
}

function unshownFields(
  entry: Entry,
  root: unknown,
  isShown: (value: unknown, path: readonly Step[]) => boolean,
  disclosure: Disclosure | undefined,
): Set<string> {
  const names = new Set<string>();
  const subject = disclosure?.subjectOf(entry);
  const prefix = subject === undefined ? [] : ["state", subject];
  const add = (steps: readonly Step[]): void => {
    const words = steps.filter((step) => typeof step === "string");
    const path = words.join(".");
    // The application may give its own values any name.
    const isSubject = subject !== undefined && path === `state.${subject}`;
    const isKnown = disclosure?.bookkeeping.test(path) === true || (!isSubject && bookkeeping.test(path));
    if (!isKnown) names.add(fieldName(words) || fieldName([entry.key.split(":", 1)[0] ?? ""]));
  };
  for (const [name, value] of Object.entries(entry.metadata))
    if (name === authorMetadataName || name === causesMetadataName) names.add(name);
    else if (!name.startsWith(reservedMetadataPrefix) && !isShown(value, [])) add(["entry", name]);
  if (root === undefined) add(prefix);
  /** The length of the path of the last value. Members come first, so a string after a longer path was JSON. */
  let depth = 0;
  walk(root, (value, path) => {
    const hasMembers = depth > path.length;
    depth = path.length;
    if (!hasMembers && !isContainer(value) && value !== null && value !== "" && !isShown(value, path))
      add([...prefix, ...path]);
  });
  return names;
}

/** Returns the last two names of a path. A name that may be a value itself, such as an address or an id, becomes `*`. */
function fieldName(words: readonly string[]): string {
  const isName = (word: string): boolean =>
    /^[$_\p{L}][\p{L}\p{N}_.:/-]{0,99}$/u.test(word) && !/\d{4}|[\da-f]{12}|\w{48}/i.test(word);
  return words
    .filter((word) => !wrappers.has(word))
    .slice(-2)
    .map((word) => word.replaceAll(/\.\d+(?=\.|$)/g, ""))
    .map((word) => (isName(word) ? word : "*"))
    .join(".");
}

class Tally {
  readonly #byName = new Map<string, { name: string; entries: number; places: string[] }>();

  add(own: string, place: Place): void {
    const name = this.#byName.size < namesMax || this.#byName.has(own) ? own : "*";
    const holding = this.#byName.get(name) ?? { name, entries: 0, places: [] };
    this.#byName.set(name, holding);
    if ((holding.entries += 1) <= placesMax) holding.places.push(placeText(place));
  }

  holdings(): Holding[] {
    return [...this.#byName.values()];
  }
}
