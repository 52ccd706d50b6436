/**
 * Reads the entries of a trace into records that hold what their attributes say, and not the attributes themselves.
 *
 * @module
 */

import { firstText, objectAt, scalarText } from "../../../core/json-values.ts";
import { isNamedByFallback, releasedConversationOf } from "./span-conversation.ts";
import { evaluationsIn } from "../../feedback/evaluations.ts";
import type { FeedbackRecord } from "../../feedback/record.ts";
import type { Message, Source } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import { agentEventOf } from "./coding-agents/records.ts";
import { type LooseValues, looseValuesOf } from "./leftovers/loose-values.ts";
import { contentsOfLog } from "./log-contents.ts";
import { loggedCallOf, type LoggedUsage, loggedUsageOf } from "./logged-calls.ts";
import { conversationNameOf, noOwnDialect, type OwnDialect } from "./own-dialect.ts";
import { copyOfData, sizeOfData } from "./plain-data.ts";
import { withRepeatedItems } from "./repeated-items.ts";
import { type ReadContents, SharedContents } from "./shared-contents.ts";
import { contentsOf, type SpanContents } from "./span-contents.ts";
import { eventOf } from "./span-events.ts";
import type { SpanLabels } from "./span-labels.ts";
import { factsOf, requestUserOf, userOf } from "./span.ts";
import type { SpanFacts } from "./span-facts.ts";
import { recordIn, type TelemetryRecord } from "./telemetry-record.ts";

/** A span or a log record. */
export interface ParsedRecord extends Source {
  /** Missing for a log record. */
  readonly facts?: SpanFacts | undefined;
  /** Of a log record that tells a whole call of a model. */
  readonly loggedCall?: SpanFacts | undefined;
  readonly loggedUsage?: LoggedUsage;
  /** The results of evaluations among a span's events, or the one that a log record is. */
  readonly evaluations?: readonly FeedbackRecord[] | undefined;
  /** The id of the span, or of the span that a log record belongs to. */
  readonly spanId: string;
  /** Of the span, or of a log record's event. */
  readonly name: string;
  /** The user, the conversation and the service that the record itself names. */
  readonly user: string | undefined;
  /** Set if `user` is only that of the request to a provider. */
  readonly isRequestUser?: true;
  readonly conversationName: string | undefined;
  readonly serviceName: unknown;
  readonly instrumentation: { readonly name: string | undefined; readonly version: string | undefined };
  /** Only a tracer's or framework's own attribute names the conversation. Earlier releases wrote no pointer for such a name. */
  readonly isNamedByTracer: boolean;
  /** The operator's own attributes name the conversation. A server that did not know them yet has written no pointer. */
  readonly isNamedByOperator: boolean;
  /** Set if the name counts only in a trace that has no other. */
  readonly isNamedByFallback?: true;
  /** Set if the operator's own attribute names the user. */
  readonly hasOwnUser?: true;
  /** Only of a span or a logged call, and not in an outline. */
  readonly labels?: SpanLabels | undefined;
  /** Without those of a span's log records. */
  readonly readContents: ReadContents;
  /** What the record has beside its facts and contents. */
  readonly readLoose?: (() => LooseValues | undefined) | undefined;
  /** Set if the record stands for the log records up to this sequence, each of which only repeats a message. */
  readonly repeatsThrough?: bigint;
  /** The time of the last of these. */
  readonly repeatsUntilNs?: bigint;
}

export type RecordHead = Omit<ParsedRecord, "readContents" | "readLoose">;

/** Consecutive log records of one span, whose messages are kept already, or not wanted. */
interface Repeats {
  readonly head: RecordHead;
  last: RecordHead;
  readonly messages: Message[];
}

/** The plain input and output of such spans are a request or a state, which has the whole history once more. */
const kindsWithoutValues: ReadonlySet<string | undefined> = new Set(["llm", "agent", "chain", "other"]);
const shortLogBytes = 4096;
/** Repeats expire together, and a span may log for weeks. */
const repeatsNsMax = 60_000_000_000n;
const noContents = contentsOf({ record: {}, attributes: {}, resourceAttributes: {} }, []);
export const readNothing: ReadContents = () => noContents;

/** Parses each entry when it is added, so a caller can pause between entries. Only all traces together tell the messages. */
export class TraceReader implements FormatReader {
  keptBytes = 0;
  readonly #records: ParsedRecord[] = [];
  readonly #shared: SharedContents;
  readonly #isOutline: boolean;
  readonly #outlineBytes: number;
  readonly #dialect: OwnDialect;
  /** The names in the records after `outlineBytes`. */
  readonly #lateNames = new Set<string>();
  readonly #conversationNames = new Set<string>();
  #countedRecords = 0;
  #repeats: Repeats | undefined;
  #headBytes = 0;

  /**
   * `shared` is the same for all traces of a conversation. In an outline, records have no contents, and after `outlineBytes` only
   * those with a new user, conversation or service are kept.
   */
  constructor(
    shared = new SharedContents(),
    { isOutline = false, outlineBytes = Infinity, dialect = noOwnDialect } = {},
  ) {
    this.#dialect = dialect;
    this.#outlineBytes = outlineBytes;
    this.#shared = shared;
    this.#isOutline = isOutline;
  }

  get records(): readonly ParsedRecord[] {
    this.#endRepeats();
    return this.#records;
  }

  /** Tells if the records so far have at least so many conversation ids. */
  namesConversations(count: number): boolean {
    while (this.#conversationNames.size < count && this.#countedRecords < this.#records.length) {
      const name = this.#records[this.#countedRecords++]?.conversationName;
      if (name !== undefined) this.#conversationNames.add(name);
    }
    return this.#conversationNames.size >= count;
  }

  add(value: StoredValue): Outcome {
    const { key, payload } = value;
    if (key !== "span" && key !== "log") return "foreign";
    const record = recordIn(parseJson(payload));
    if (record === undefined) return "unreadable";
    const stored = this.#dialect(record, value.timeNs);
    const before = this.#shared.keptBytes + this.#headBytes;
    // Codex may log each chunk of a stream.
    const isIdle = key === "log" && agentEventOf(stored)?.kind === "other";
    if (this.#isOutline || isIdle) this.#outline(headOf(stored, value));
    else if (this.#shared.takesUnpacked(payload.length, key === "span")) {
      const head = headOf(stored, value);
      this.#records.push({
        ...head,
        labels: this.#labelsOf(stored, head),
        ...whenNeeded(stored, head),
      });
    } else withRepeatedItems(this.#shared.items, () => this.#pack(stored, value));
    this.keptBytes += Math.min(this.#shared.keptBytes + this.#headBytes - before, payload.length);
    return "read";
  }

  history(): History {
    return { messages: [] };
  }

  #outline(head: RecordHead): void {
    if (this.#headBytes > this.#outlineBytes) {
      const names = JSON.stringify([
        isPlainLog(head),
        head.user,
        head.conversationName,
        head.isNamedByFallback,
        head.serviceName,
      ]);
      if (this.#lateNames.has(names)) return;
      this.#lateNames.add(names);
    }
    if (isPlainLog(head)) this.#addRepeat(head);
    else this.#keep(head, readNothing);
  }

  #pack(stored: TelemetryRecord, value: StoredValue): void {
    const { items, messages, repeatedLogs, abridger } = this.#shared;
    const { sequence, timeNs } = value;
    const isShortLog =
      value.key === "log" && value.alsoIn === undefined && value.payload.length < shortLogBytes;
    const wording = isShortLog ? wordingOf(stored) : undefined;
    const known = wording === undefined ? undefined : repeatedLogs.get(wording);
    if (known !== undefined) {
      const spanId = firstText(stored.record["spanId"]) ?? "";
      return this.#addRepeat({ ...known.head, sequence, timeNs, spanId }, known.message);
    }
    const head = headOf(stored, value);
    const whole = contentsIn(stored, head);
    const contents = abridger?.abridged(whole, head.facts) ?? whole;
    const only = isPlainLog(head) ? onlyMessageOf(contents) : undefined;
    const message = only && messages.find(only);
    if (message === undefined) {
      const loose = looseValuesIn(stored, head, () => whole);
      return this.#keep(head, this.#shared.packed(contents), this.#labelsOf(stored, head), loose);
    }
    if (wording !== undefined && items.takes(wording.length)) repeatedLogs.set(wording, { head, message });
    this.#addRepeat(head, message);
  }

  #addRepeat(head: RecordHead, message?: Message): void {
    if (this.#repeats !== undefined && !continues(this.#repeats, head)) this.#endRepeats();
    this.#repeats ??= { head, last: head, messages: [] };
    this.#repeats.last = head;
    if (message !== undefined) this.#repeats.messages.push(message);
  }

  #labelsOf(stored: TelemetryRecord, { facts, loggedCall }: RecordHead): SpanLabels | undefined {
    return (facts ?? loggedCall) && this.#shared.labels.read(stored);
  }

  #keep(head: RecordHead, readContents: ReadContents, labels?: SpanLabels, loose?: LooseValues): void {
    this.#endRepeats();
    const readLoose = loose && keeping(copyOfData(loose));
    this.#records.push({ ...copyOfData(head), labels, readContents, readLoose });
    this.#headBytes += sizeOfData(head) + (loose === undefined ? 0 : sizeOfData(loose));
  }

  #endRepeats(): void {
    if (this.#repeats === undefined) return;
    const { head, last, messages } = this.#repeats;
    this.#repeats = undefined;
    this.#keep(
      { ...head, repeatsThrough: last.sequence, repeatsUntilNs: last.timeNs },
      this.#shared.packed({ ...noContents, input: { ...noContents.input, messages } }),
    );
  }
}

/** Returns the sequences of all entries that a record stands for, ascending. */
export function sequencesOf({ alsoIn = [], sequence, repeatsThrough = sequence }: ParsedRecord): bigint[] {
  const length = Number(repeatsThrough - sequence) + 1;
  return [...alsoIn, ...Array.from({ length }, (_, at) => sequence + BigInt(at))];
}

function headOf(stored: TelemetryRecord, { key, sequence, alsoIn, timeNs }: StoredValue): RecordHead {
  const { record, attributes, resourceAttributes } = stored;
  const scope = objectAt(record, "scope");
  const isSpan = key === "span";
  const requestUser = isSpan ? requestUserOf(stored) : undefined;
  const loggedUsage = isSpan ? undefined : loggedUsageOf(stored);
  const conversationName = conversationNameOf(stored);
  const isNamedByOperator = stored.ownConversation?.name !== undefined;
  return {
    sequence,
    alsoIn,
    timeNs,
    facts: isSpan ? factsOf(stored, timeNs) : undefined,
    loggedCall: isSpan ? undefined : loggedCallOf(stored, { sequence, timeNs }),
    ...(loggedUsage && { loggedUsage }),
    evaluations: evaluationsIn(record, isSpan),
    spanId: firstText(record["spanId"]) ?? "",
    name: isSpan ? (scalarText(record["name"]) ?? "") : eventOf(record).name,
    user: requestUser ?? userOf(stored),
    ...(requestUser !== undefined && { isRequestUser: true }),
    conversationName,
    serviceName: resourceAttributes["service.name"],
    instrumentation: { name: firstText(scope["name"]), version: firstText(scope["version"]) },
    isNamedByTracer:
      conversationName !== undefined &&
      !isNamedByOperator &&
      releasedConversationOf(attributes, resourceAttributes) === undefined,
    isNamedByOperator,
    ...(!isNamedByOperator &&
      isNamedByFallback(attributes, resourceAttributes) && { isNamedByFallback: true }),
    ...(stored.hasOwnUser === true && { hasOwnUser: true }),
  };
}

function contentsIn(stored: TelemetryRecord, { facts, evaluations }: RecordHead): SpanContents {
  if (facts === undefined && evaluations !== undefined) return noContents;
  const contents = facts === undefined ? contentsOfLog(stored) : contentsOf(stored, []);
  if (!kindsWithoutValues.has(facts?.kind)) return contents;
  const { input, output } = contents;
  return { ...contents, input: { ...input, value: undefined }, output: { ...output, value: undefined } };
}

function looseValuesIn(
  stored: TelemetryRecord,
  { facts, loggedCall, evaluations }: RecordHead,
  readContents: ReadContents,
): LooseValues | undefined {
  if (facts === undefined && evaluations !== undefined) return undefined;
  return looseValuesOf(stored, facts ?? loggedCall, facts !== undefined, readContents);
}

function whenNeeded(
  stored: TelemetryRecord,
  head: RecordHead,
): Pick<ParsedRecord, "readContents" | "readLoose"> {
  let contents: SpanContents | undefined;
  let loose: { readonly values: LooseValues | undefined } | undefined;
  const readContents: ReadContents = () => (contents ??= contentsIn(stored, head));
  return {
    readContents,
    readLoose: () => (loose ??= { values: looseValuesIn(stored, head, readContents) }).values,
  };
}

/** A function of its own, so that the closure has nothing of the parsed record. */
function keeping(loose: LooseValues): () => LooseValues {
  return () => loose;
}

function isPlainLog({ facts, loggedCall, loggedUsage, alsoIn }: RecordHead): boolean {
  return (facts ?? loggedCall ?? loggedUsage ?? alsoIn) === undefined;
}

function wordingOf({ record }: TelemetryRecord): string {
  return JSON.stringify({ ...record, traceId: 0, spanId: 0, timeUnixNano: 0, observedTimeUnixNano: 0 });
}

function onlyMessageOf({ input, output, failures, caveats }: SpanContents): Message | undefined {
  const others = output.messages.length + failures.length + caveats.length;
  return input.messages.length === 1 && others === 0 ? input.messages[0] : undefined;
}

function continues({ head, last }: Repeats, next: RecordHead): boolean {
  return (
    next.sequence === last.sequence + 1n &&
    next.timeNs - head.timeNs <= repeatsNsMax &&
    next.spanId === head.spanId &&
    next.user === head.user &&
    next.conversationName === head.conversationName &&
    next.serviceName === head.serviceName
  );
}
