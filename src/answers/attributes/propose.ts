/**
 * Proposes own names for the facts that a sample of a service's traces lacks, by the words in the names of its other attributes and
 * the shapes of their values. Nothing is read with a proposal: the operator decides.
 *
 * @module
 */

import type { AttributeNames, NamedFact } from "../../core/attribute-names.ts";
import { firstText, scalarText } from "../../core/json-values.ts";
import { isConversationAttribute } from "../../readers/formats/otel/span-conversation.ts";
import { decoded, factName } from "../../readers/formats/otel/attributes.ts";
import { conversationNameOf, valueOfFact } from "../../readers/formats/otel/own-dialect.ts";
import { knownCountsIn } from "../../readers/formats/otel/sent-counts.ts";
import { unknownDialect } from "../../readers/formats/otel/span-caveats.ts";
import { contentsOf } from "../../readers/formats/otel/span-contents.ts";
import { modelOf, namesKind, spanKindOf } from "../../readers/formats/otel/span-kind.ts";
import { userOf } from "../../readers/formats/otel/span.ts";
import type { TelemetryRecord } from "../../readers/formats/otel/telemetry-record.ts";
import { isUnknownModelCall } from "../../readers/formats/otel/unknown-dialect.ts";
import { countNamed, idEndings } from "../../readers/formats/vocabulary.ts";
import { tokensOf } from "../../readers/formats/usage.ts";
import { type Attribute, ownAttributesOf, textsOf } from "./sampled-attributes.ts";
import type { SampledRecord } from "./trace-sample.ts";
import { type CountFact, counter, counts, endings, modelName } from "./usual-names.ts";

export interface Evidence {
  readonly records: readonly SampledRecord[];
  /** Returns a record as it would be read if it arrived now. */
  readonly read: (sampled: SampledRecord) => TelemetryRecord;
  /** The names that the service has already. */
  readonly names: AttributeNames;
  /** True if unrelated users share the id of a conversation. */
  readonly hasSharedIds: boolean;
  /** True if messages are missing or guessed. */
  readonly lacksText: boolean;
}

export interface Proposal {
  readonly names: AttributeNames;
  /** The attributes that neither a dialect nor a name explains, the proposed ones too. */
  readonly attributes: readonly string[];
}

type Test = (attribute: Attribute) => boolean;

const idLengthMax = 128;
const recordsPerTest = 16;

const all = (attribute: Attribute, test: (text: string) => boolean): boolean =>
  textsOf(attribute).every(test);
const isId: Test = (attribute) =>
  all(
    attribute,
    (text) => text.length <= idLengthMax && /^(?![[{]|true$|false$)\S+(?: \S+){0,2}$/.test(text),
  );
const isCount: Test = (attribute) => all(attribute, (text) => /^\d{1,15}$/.test(text));
const isAmount: Test = (attribute) => all(attribute, (text) => Number(text) >= 0);
const isUsage: Test = ({ values }) => values.values().some((value) => tokensOf(decoded(value)) !== undefined);
const isText: Test = (attribute) => textsOf(attribute).some((text) => /\S\s+\S|[^\p{ASCII}]{4}/u.test(text));
const isProse: Test = (attribute) => isText(attribute) && all(attribute, (text) => !/^\s*[[{]/.test(text));
const varies: Test = (attribute) => attribute.values.size === 1 || new Set(textsOf(attribute)).size > 1;

export function propose(evidence: Evidence): Proposal {
  const proposer = new Proposer(evidence);
  return { attributes: proposer.attributes, names: proposer.names() };
}

class Proposer {
  readonly #evidence: Evidence;
  readonly #read: ReadonlyMap<SampledRecord, TelemetryRecord>;
  /** Those that no name has taken yet. */
  #free: readonly Attribute[];
  readonly #chosen = new Map<NamedFact, Attribute>();

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
    this.#read = new Map(evidence.records.map((sampled) => [sampled, evidence.read(sampled)]));
    const named = new Set(Object.values(evidence.names).flatMap((name) => name.split("+")));
    this.#free = ownAttributesOf(evidence.records).filter(({ name }) => !named.has(name));
  }

  get attributes(): string[] {
    return this.#free
      .filter(({ name, isPath }) => !isPath && !isConversationAttribute(name))
      .map(({ name }) => name);
  }

  names(): AttributeNames {
    const records = [...this.#read.values()];
    if (records.every((record) => userOf(record) === undefined)) this.#choose("user", isId);
    if (records.every((record) => conversationNameOf(record) === undefined))
      this.#choose("conversation", isId);
    // The members of JSON are mostly those of a provider's request and response, which are read already.
    const owners = this.#free;
    this.#free = this.#free.filter(({ isPath }) => !isPath);
    this.#chooseForCalls();
    this.#chooseForTools();
    if (this.#evidence.lacksText) this.#chooseForTalk();
    const conversation = this.#conversation(owners);
    return {
      ...Object.fromEntries(Array.from(this.#chosen, ([fact, { name }]) => [fact, name])),
      ...(conversation !== undefined && { conversation }),
    };
  }

  #chooseForCalls(): void {
    // A span around a counted call only repeats its usage, and the name would make a further call of it.
    const aroundCounted = idsAbove([...this.#read.values()], hasKnownTokens);
    const lacksTokens: Test = (attribute) =>
      this.#someRecord(
        attribute,
        (record) => !hasKnownTokens(record) && !aroundCounted.has(record.record["spanId"]),
      );
    const isOnSpansOfModels: Test = (attribute) =>
      this.#someRecord(attribute, (record) => ["llm", "embedding", "other"].includes(spanKindOf(record)));
    const tests = [isCount, isOnSpansOfModels, lacksTokens];
    for (const [fact, count] of Object.entries(counts))
      this.#take(
        fact as CountFact,
        this.#free.find((each) => countNamed(each.name) === count && tests.every((test) => test(each))),
      );
    this.#choose("tokens", isUsage, isOnSpansOfModels, lacksTokens);
    this.#chooseModel();
    this.#choose("cost", isAmount, (attribute) => this.#isOnCalls(attribute));
  }

  #chooseModel(): void {
    const isCallWithoutModel: Test = (attribute) =>
      this.#isBeside(attribute, "inputTokens", "outputTokens", "tokens") ||
      this.#someRecord(
        attribute,
        (record) => isUnknownModelCall(record) || (spanKindOf(record) === "llm" && !hasKnownModel(record)),
      );
    if (this.#read.values().some(hasKnownModel)) {
      // The name would make a further call of a span around a known one.
      this.#choose("model", isId, onEachRecord(isCallWithoutModel));
      return;
    }
    const namesModels: Test = (attribute) => textsOf(attribute).some((text) => modelName.test(text));
    this.#choose("model", isId, (attribute) => namesModels(attribute) || isCallWithoutModel(attribute));
    this.#take(
      "model",
      this.#free.find((attribute) => isId(attribute) && namesModels(attribute)),
    );
  }

  #chooseForTools(): void {
    const isPlain: Test = (attribute) =>
      !this.#isOnCalls(attribute) && this.#someRecord(attribute, (record) => spanKindOf(record) === "other");
    const isAroundCalls: Test = (attribute) =>
      this.#someRecord(attribute, (record) => this.#hasChildren(record));
    this.#choose(
      "tool",
      isId,
      isPlain,
      (attribute) => attribute.words.includes(" tool") || !isAroundCalls(attribute),
    );
    const isOnTools: Test = (attribute) => this.#isBeside(attribute, "tool");
    this.#choose("toolArguments", isOnTools);
    this.#choose("toolResult", isOnTools);
    this.#free = this.#free.filter((attribute) => !isOnTools(attribute));
  }

  #chooseForTalk(): void {
    const lacks =
      (side: "input" | "output"): Test =>
      (attribute) =>
        this.#someRecord(attribute, (record) => {
          const contents = contentsOf(record, []);
          const hasKnownSide =
            contents[side].messages.length > 0 && !contents.caveats.includes(unknownDialect);
          return !hasKnownSide && ["llm", "agent", "chain", "other"].includes(spanKindOf(record));
        });
    // The name would make a call of every span that has it.
    const isOnCalls = onEachRecord((attribute) => this.#isOnCalls(attribute));
    this.#choose("prompt", isText, isOnCalls, lacks("input"));
    this.#choose("completion", isText, isOnCalls, lacks("output"));
    // The text that a model speaks, or that it has drawn a picture of, is neither.
    this.#free = this.#free.filter((attribute) => !this.#someRecord(attribute, callsOtherModel));
    this.#choose("answer", isProse, varies, lacks("output"));
    this.#choose("question", isProse, varies, lacks("input"));
    if (["question", "answer"].some((fact) => this.#has(fact as NamedFact))) return;
    // An application sets the question when the request begins, and the answer when it ends.
    const isOnRoots: Test = (attribute) =>
      this.#someRecord(attribute, ({ record }) => firstText(record["parentSpanId"]) === undefined);
    const [question, answer, ...others] = this.#free.filter((attribute) =>
      [isProse, varies, isOnRoots, lacks("input")].every((test) => test(attribute)),
    );
    const hasCalls = this.#has("model") || this.#read.values().some((record) => spanKindOf(record) === "llm");
    if (answer === undefined || others.length > 0 || !hasCalls) return;
    this.#take("question", question);
    this.#take("answer", answer);
  }

  /** Adds a tenant, or else the user, to an id that is not unique by itself. */
  #conversation(others: readonly Attribute[]): string | undefined {
    const { records, hasSharedIds, names } = this.#evidence;
    const proposed = this.#chosen.get("conversation")?.name;
    const id = proposed ?? names.conversation ?? this.#builtInName(conversationNameOf);
    const user = this.#chosen.get("user")?.name ?? names.user ?? this.#builtInName(userOf);
    if (id === undefined || id.includes("+")) return proposed;
    const naming = records.filter(({ record }) => valueOfFact(record, "conversation", id) !== undefined);
    const valueIn = ({ record }: SampledRecord, name: string): string | undefined =>
      scalarText(valueOfFact(record, "user", name));
    const tenants = others.filter(
      (each) => idEndings.tenant.some((ending) => ending.test(each.words)) && isId(each),
    );
    const isOnAll = (name: string): boolean =>
      name !== id && naming.every((each) => valueIn(each, name) !== undefined);
    const separatesUsers = (tenant: string): boolean =>
      Map.groupBy(naming, (each) => JSON.stringify([valueIn(each, tenant), valueIn(each, id)]))
        .values()
        .every((group) => new Set(group.map((each) => user && valueIn(each, user))).size === 1);
    // A tenant keeps the person out of the id, which outlasts an erasure.
    const owner = [
      ...tenants.map(({ name }) => name).filter(separatesUsers),
      ...(user === undefined ? [] : [user]),
    ].find(isOnAll);
    if (owner === undefined) return proposed;
    const byId = Map.groupBy(naming, (each) => valueIn(each, id) ?? "");
    const isShared = (group: readonly SampledRecord[]): boolean =>
      new Set(group.map((each) => valueIn(each, owner))).size > 1;
    // The users of a group chat share its id too, but that is no counter.
    const mayRecur = [...byId].some(
      ([value, group]) => counter.test(value) && (isShared(group) || /^\d{1,3}$/.test(value)),
    );
    const needsOwner = hasSharedIds || (proposed !== undefined && mayRecur);
    return needsOwner ? `${owner}+${id}` : proposed;
  }

  /** Returns the attribute from which the readers take a fact today. */
  #builtInName(factOf: (record: TelemetryRecord) => string | undefined): string | undefined {
    for (const { record } of this.#evidence.records) {
      const hasFact = (name: string): boolean =>
        factOf({ record: {}, attributes: { [name]: record.attributes[name] }, resourceAttributes: {} }) ===
        factOf(record);
      const name = factOf(record) === undefined ? undefined : Object.keys(record.attributes).find(hasFact);
      if (name !== undefined) return name;
    }
    return undefined;
  }

  #choose(fact: keyof typeof endings, ...tests: Test[]): void {
    const candidates = this.#free.toSorted((one, other) => Number(one.isPath) - Number(other.isPath));
    for (const ending of endings[fact])
      this.#take(
        fact,
        candidates.find(
          (attribute) =>
            !this.#has(fact) && ending.test(attribute.words) && tests.every((test) => test(attribute)),
        ),
      );
  }

  #take(fact: NamedFact, attribute: Attribute | undefined): void {
    if (attribute === undefined || this.#has(fact)) return;
    this.#chosen.set(fact, attribute);
    this.#free = this.#free.filter((each) => each !== attribute);
  }

  #has(fact: NamedFact): boolean {
    return this.#chosen.has(fact) || this.#evidence.names[fact] !== undefined;
  }

  #isOnCalls(attribute: Attribute): boolean {
    return (
      this.#isBeside(attribute, "model", "inputTokens", "outputTokens", "tokens") ||
      this.#someRecord(attribute, (record) => spanKindOf(record) === "llm")
    );
  }

  /** Tells if a record has the attribute, and the one that is chosen for one of the facts. */
  #isBeside({ values }: Attribute, ...facts: NamedFact[]): boolean {
    return facts.some((fact) =>
      this.#chosen
        .get(fact)
        ?.values.keys()
        .some((sampled) => values.has(sampled)),
    );
  }

  #someRecord({ values }: Attribute, test: (record: TelemetryRecord) => boolean): boolean {
    return values
      .keys()
      .take(recordsPerTest)
      .some((sampled) => test(this.#read.get(sampled) ?? sampled.record));
  }

  #hasChildren({ record }: TelemetryRecord): boolean {
    return this.#evidence.records.some((other) => other.record.record["parentSpanId"] === record["spanId"]);
  }
}

function onEachRecord(test: Test): Test {
  return (attribute) =>
    attribute.values
      .keys()
      .take(recordsPerTest)
      .every((sampled) => test({ ...attribute, values: new Map([[sampled, ""]]) }));
}

function callsOtherModel(record: TelemetryRecord): boolean {
  const { attributes } = record;
  return spanKindOf(record) === "other" && namesKind(attributes) && modelOf(attributes) !== undefined;
}

/** Returns the ids of the ancestors of the spans that pass the test. */
function idsAbove(
  records: readonly TelemetryRecord[],
  test: (record: TelemetryRecord) => boolean,
): Set<unknown> {
  const spans = records.map(({ record }) => record).filter((record) => "parentSpanId" in record);
  const parents = new Map(spans.map((span) => [span["spanId"], span["parentSpanId"]]));
  const ids = new Set(records.filter(test).map(({ record }) => record["parentSpanId"]));
  for (const id of ids) ids.add(parents.get(id));
  ids.delete(undefined);
  return ids;
}

function hasKnownTokens(record: TelemetryRecord): boolean {
  return !isUnknownModelCall(record) && knownCountsIn(record.attributes).input !== undefined;
}

function hasKnownModel(record: TelemetryRecord): boolean {
  return (
    !isUnknownModelCall(record) &&
    spanKindOf(record) === "llm" &&
    (factName(record.attributes, "model") ?? factName(record.attributes, "requestedModel")) !== undefined
  );
}
