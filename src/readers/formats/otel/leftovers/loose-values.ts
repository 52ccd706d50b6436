/**
 * The texts and the counts of tokens that a record has beside its own reading, in its attributes, its events or its body. Only the
 * whole conversation tells whether they are used after all.
 *
 * @module
 */

import { asList, asObject, isJsonObject, type JsonObject, scalarText } from "../../../../core/json-values.ts";
import { decoded, factName, factValue } from "../attributes.ts";
import { agentEventOf } from "../coding-agents/records.ts";
import { type Fact, isDialectName, namesOf } from "../dialects.ts";
import { printedValueOf } from "../python-repr.ts";
import { countIn } from "../sent-counts.ts";
import type { ReadContents } from "../shared-contents.ts";
import type { Side } from "../span-contents.ts";
import { type Direction, eventOf, messageEventsOf, type SpanEvent } from "../span-events.ts";
import { tokensOfSpan } from "../span-usage.ts";
import type { SpanFacts } from "../span-facts.ts";
import { isMissingValue, isRedaction } from "../stock-texts.ts";
import type { TelemetryRecord } from "../telemetry-record.ts";
import { type Count, countNamed } from "../../vocabulary.ts";
import { figuresOf } from "./figures.ts";
import { type Ends, endsOf } from "./letters.ts";
import { type TextName, textNamed } from "./text-names.ts";

export interface Place {
  readonly holder: "attribute" | "event" | "log record" | "root span";
  readonly name: string;
}

export interface LooseText extends Place, Ends {
  /** As its name or its role says. Without either, it is some text on the record of a call. */
  readonly nature: Exclude<TextName, "aside"> | undefined;
}

export interface LooseCount extends Place {
  readonly count: Count;
  readonly value: number;
}

export interface LooseValues {
  readonly texts: readonly LooseText[];
  readonly counts: readonly LooseCount[];
  /** The attributes that state a cost, if the record's own reading has none. */
  readonly costs: readonly Place[];
}

/** The way to a value within its attribute, event or body. */
interface Path {
  readonly place: Place;
  readonly name: string;
  readonly depth: number;
  readonly nature: TextName | undefined;
  /** A history may have the usage of earlier answers. */
  readonly isInList: boolean;
  /** The words of a message need not be a sentence. */
  readonly isInMessage?: boolean;
}

const contentFacts: Readonly<Record<Direction, readonly Fact[]>> = {
  input: ["input", "inputMessages"],
  output: ["output", "outputMessages"],
};
const directions = ["input", "output"] as const;
const speakers = /^(?:user|human|assistant|ai|model|bot)$/i;
/** Three words, two that end a sentence, or some characters of a script without spaces. */
const prose = /\p{L}\S*\s+\S+\s+\S*\p{L}|\p{L}\S*\s+\p{L}+[.!?]$|[\p{sc=Han}\p{sc=Hiragana}\p{sc=Thai}]{4}/u;
const proseLength = 120;
const structure = /^\s*"?(?:[[{]|[\w.]+\()/;
const printedObject = /^<[\w.]+ /;
/** Other costs are those of the application's own business, or limits. */
const costName =
  /(?:^(?:gen_ai|llm|ai)\.(?!.*(?:max|limit|budget)).*|(?:usage|response|llm)[._]?(?:total[._]?)?)cost(?:[._]?(?:total|usd))?$/i;
const firstIndex = /\.\d+(?:\.|$)/;

/** These bound the work and the memory for one record. The newest messages are at the end of a list. */
const bounds = {
  depth: 8,
  items: 3,
  values: 2048,
  parsedLength: 8192,
  nameLength: 80,
  ofOneNature: 6,
  counts: 6,
};

/** `facts` is missing for a log record, unless it tells a whole call. Returns undefined if there are none. */
export function looseValuesOf(
  stored: TelemetryRecord,
  facts: SpanFacts | undefined,
  isSpan: boolean,
  readContents: ReadContents,
): LooseValues | undefined {
  if (facts?.agentEvent !== undefined || (!isSpan && agentEventOf(stored) !== undefined)) return undefined;
  const hasSides = !isSpan || facts?.kind === "llm" || facts?.kind === "tool";
  const lacking = hasSides ? directions.filter((side) => !hasContents(readContents()[side])) : [];
  const finder = new Finder(lacking, facts?.kind === "tool");
  if (isSpan) {
    finder.addAttributes(stored.attributes);
    if (facts?.kind === "llm" && !lacking.includes("output")) finder.addResponse(stored.attributes);
    for (const event of asList(stored.record["events"]).filter(isJsonObject))
      finder.addEvent(eventOf(event), "event");
  } else if (lacking.length === directions.length) finder.addEvent(eventOf(stored.record), "log record");
  const texts = finder.texts();
  const counts = withoutOwnUsage(finder.counts, stored, facts).slice(0, bounds.counts);
  const costs = facts?.cost === undefined ? costsIn(stored.attributes) : [];
  return texts.length + counts.length + costs.length > 0 ? { texts, counts, costs } : undefined;
}

function costsIn(attributes: JsonObject): Place[] {
  return Object.keys(attributes)
    .filter((name) => /cost/i.test(name) && costName.test(name) && Number(scalarText(attributes[name])) > 0)
    .slice(0, bounds.counts)
    .map((name) => placeOf("attribute", name));
}

function hasContents({ messages, value }: Side): boolean {
  return value !== undefined || messages.some(({ role, parts }) => role !== "system" && parts.length > 0);
}

/** A count is used if the call's tokens have its number, or would be others without it. */
function withoutOwnUsage(
  counts: readonly LooseCount[],
  stored: TelemetryRecord,
  facts: SpanFacts | undefined,
): LooseCount[] {
  if (facts?.tokens === undefined || (facts.kind !== "llm" && facts.kind !== "embedding")) return [...counts];
  const { tokens } = facts;
  const others = counts.filter(({ value }) => value !== tokens.input && value !== tokens.output);
  // Most spans have no other counts.
  if (others.length === 0) return others;
  const figures = figuresOf(tokens);
  let withAll: string | undefined;
  const matters = (name: string): boolean => {
    withAll ??= JSON.stringify(tokensOfSpan(stored));
    const { [name]: _left, ...attributes } = stored.attributes;
    return JSON.stringify(tokensOfSpan({ ...stored, attributes })) !== withAll;
  };
  return others
    .filter(({ value }) => !figures.includes(value))
    .slice(0, bounds.counts)
    .filter(({ count, name }) => count !== "toolInput" || !matters(name));
}

class Finder {
  readonly counts: LooseCount[] = [];
  readonly #texts = new Map<LooseText["nature"], LooseText[]>();
  /** The sides of which the record's own reading has nothing. Their known places are searched too. */
  readonly #lacking: readonly Direction[];
  readonly #isTool: boolean;
  #room = bounds.values;

  constructor(lacking: readonly Direction[], isTool: boolean) {
    this.#lacking = lacking;
    this.#isTool = isTool;
  }

  texts(): LooseText[] {
    return [...this.#texts.values()].flat();
  }

  addAttributes(attributes: JsonObject): void {
    // Some instrumentations write an input or output under a second name too.
    const read = directions
      .filter((side) => !this.#lacking.includes(side))
      .map((side) => attributes[factName(attributes, side) ?? ""]);
    for (const name in attributes)
      if (!read.includes(attributes[name])) this.#addAttribute(name, attributes[name]);
  }

  /** Adds the counts in the usage of an output that has been read. Its other members may be the model's own JSON. */
  addResponse(attributes: JsonObject): void {
    const name = factName(attributes, "output") ?? "";
    const stored = attributes[name];
    if (typeof stored === "string" && !/usage/i.test(stored)) return;
    const place = placeOf("attribute", name);
    for (const [key, value] of Object.entries(asObject(factValue(attributes, "output"))))
      if (/usage/i.test(key))
        this.#add(value, { place, name: key, depth: 1, nature: "aside", isInList: false });
  }

  addEvent({ name, attributes, body }: SpanEvent, holder: Place["holder"]): void {
    const side = directions.find(
      (each) => messageEventsOf([{ name, attributes: {}, body: undefined }], each).length > 0,
    );
    if (side !== undefined && !this.#lacking.includes(side)) return;
    const place = placeOf(holder, listNameOf(name));
    const path: Path = { place, name, depth: 0, nature: textNamed(name), isInList: false };
    if (path.nature === "aside") return;
    for (const key in attributes) this.#addAttribute(key, attributes[key], path);
    // Any library logs lines of text.
    const isLine = name === "" && typeof body === "string" && !structure.test(body) && !/[.!?。]$/.test(body);
    if (!isLine) this.#add(body, path);
  }

  #addAttribute(name: string, value: unknown, event?: Path): void {
    const list = listNameOf(name);
    const isKnown = isDialectName(list);
    const isOpen = isKnown && this.#lacking.some((side) => namesContents(list, side));
    if (isKnown && !isOpen && (list !== name || countNamed(name) === undefined)) return;
    const own = isOpen && list === name ? "contents" : textNamed(name);
    const place = event?.place ?? placeOf("attribute", list);
    const nature = isKnown && !isOpen ? "aside" : (own ?? event?.nature);
    const path: Path = { place, name, depth: 0, nature, isInList: false };
    // The result of a tool need not have a sentence.
    const isValue = this.#lacking.length > 0 && (own === "speech" || own === "contents");
    if (isValue && typeof value === "string" && (this.#isTool || !structure.test(value)))
      this.#keep(value, path, undefined);
    this.#add(value, path);
  }

  #add(value: unknown, path: Path): void {
    if (value === undefined || path.depth > bounds.depth) return;
    if (path.depth > 0 && (this.#room -= 1) < 0) return;
    if (typeof value === "object") return this.#addMembers(value, path);
    const count = countIn(value);
    if (count !== undefined) return this.#addCount(count, path);
    if (path.nature === "aside" || typeof value !== "string") return;
    const isParsed =
      structure.test(value) && (value.length <= bounds.parsedLength || this.#lacking.length > 0);
    const members = isParsed ? printedValueOf(decoded(value)) : undefined;
    if (typeof members === "object") return this.#addMembers(members, path);
    if (!this.#wants(path.nature)) return;
    const isSaid = path.isInMessage === true && path.nature === "speech";
    const isProse = (isSaid || prose.test(value.slice(0, proseLength))) && !printedObject.test(value);
    if (isProse && (isParsed || !structure.test(value))) this.#keep(value, path, path.nature);
  }

  #addMembers(value: unknown, path: Path): void {
    const depth = path.depth + 1;
    if (Array.isArray(value)) {
      const isInList = path.isInList || value.length > 1;
      for (const item of value.slice(-bounds.items)) this.#add(item, { ...path, depth, isInList });
    } else if (isJsonObject(value)) {
      const role = scalarText(value["role"]);
      const around = role === undefined ? path.nature : natureOfRole(role, path.nature);
      const isInMessage = path.isInMessage === true || role !== undefined;
      for (const key in value) {
        const nature = natureOfMember(textNamed(key), around);
        this.#add(value[key], { ...path, depth, nature, isInMessage, name: `${path.name}.${key}` });
      }
    }
  }

  #addCount(value: number, { place, name, isInList }: Path): void {
    const count = value === 0 || isInList ? undefined : countNamed(name);
    if (count !== undefined && count !== "detail") this.counts.push({ ...place, count, value });
  }

  #wants(nature: TextName | undefined): nature is LooseText["nature"] {
    return nature !== "aside" && (nature !== undefined || this.#lacking.length > 0);
  }

  #keep(text: string, { place }: Path, nature: TextName | undefined): void {
    if (!this.#wants(nature)) return;
    if (isRedaction(text) || isMissingValue(decoded(text)) || /^<[^<>]{1,40}>$/.test(text)) return;
    const ends = endsOf(text);
    if (!/\p{L}/u.test(ends.head)) return;
    const texts = this.#texts.getOrInsert(nature, []);
    texts.push({ ...place, ...ends, nature });
    if (texts.length > bounds.ofOneNature) texts.shift();
  }
}

function placeOf(holder: Place["holder"], name: string): Place {
  return { holder, name: name.length > bounds.nameLength ? "" : name };
}

/** Returns the name of the list if the attribute is a member of a spread one. */
function listNameOf(name: string): string {
  const end = name.search(firstIndex);
  return end < 0 ? name : name.slice(0, end);
}

function namesContents(name: string, side: Direction): boolean {
  return contentFacts[side].some((fact) => namesOf(fact).includes(name));
}

function natureOfRole(role: string, around: TextName | undefined): TextName | undefined {
  if (around === "aside" || role === "system" || role === "developer") return "aside";
  return speakers.test(role) ? "speech" : "contents";
}

/** The `content` of a message is speech, but not the arguments of its call. */
function natureOfMember(own: TextName | undefined, around: TextName | undefined): TextName | undefined {
  if (around === "aside" || own === "aside") return "aside";
  if (own === undefined) return around === "speech" ? "contents" : around;
  return around === "speech" ? around : own;
}
