/**
 * Reads the entries of a trace into records that hold what their attributes say, and not the attributes themselves.
 *
 * @module
 */

import { firstText, objectAt, scalarText } from "../../../core/json-values.ts";
import { conversationOf, releasedConversationOf } from "../../../core/span-conversation.ts";
import type { Message, Source } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import { contentsOfLog } from "./log-contents.ts";
import { loggedCallOf } from "./logged-calls.ts";
import { copyOfData, sizeOfData } from "./plain-data.ts";
import { type ReadContents, SharedContents } from "./shared-contents.ts";
import { contentsOf, type SpanContents } from "./span-contents.ts";
import { eventOf } from "./span-events.ts";
import { factsOf, type SpanFacts, userOf } from "./span.ts";
import { recordIn, type TelemetryRecord } from "./telemetry-record.ts";

/** A span or a log record. */
export interface ParsedRecord extends Source {
  /** Missing for a log record. */
  readonly facts?: SpanFacts | undefined;
  /** Of a log record that tells a whole call of a model. */
  readonly loggedCall?: SpanFacts | undefined;
  /** The id of the span, or of the span that a log record belongs to. */
  readonly spanId: string;
  /** Of the span, or of a log record's event. */
  readonly name: string;
  /** The user, the conversation and the service that the record itself names. */
  readonly user: string | undefined;
  readonly conversationName: string | undefined;
  readonly serviceName: unknown;
  readonly instrumentation: { readonly name: string | undefined; readonly version: string | undefined };
  /** Only a tracer's or framework's own attribute names the conversation. Earlier releases wrote no pointer for such a name. */
  readonly isNamedByTracer: boolean;
  /** Without those of a span's log records. */
  readonly readContents: ReadContents;
  /** Set if the record stands for the log records up to this sequence, each of which only repeats a message. */
  readonly repeatsThrough?: bigint;
}

type Head = Omit<ParsedRecord, "readContents">;

/** Consecutive log records of one span, each with a message that is kept already. */
interface Repeats {
  readonly head: Head;
  readonly messages: Message[];
}

/** The plain input and output of such spans are a request or a state, which has the whole history once more. */
const kindsWithoutValues: ReadonlySet<string | undefined> = new Set(["llm", "agent", "chain", "other"]);
const noContents = contentsOf({ record: {}, attributes: {}, resourceAttributes: {} }, []);
const readNothing: ReadContents = () => noContents;

/** Parses each entry when it is added, so a caller can pause between entries. Only all traces together tell the messages. */
export class TraceReader implements FormatReader {
  keptBytes = 0;
  readonly #records: ParsedRecord[] = [];
  readonly #shared: SharedContents;
  readonly #isOutline: boolean;
  #repeats: Repeats | undefined;
  #headBytes = 0;

  /** `shared` is the same for all traces of a conversation. In an outline, spans have no contents. */
  constructor(shared = new SharedContents(), { isOutline = false } = {}) {
    this.#shared = shared;
    this.#isOutline = isOutline;
  }

  get records(): readonly ParsedRecord[] {
    this.#endRepeats();
    return this.#records;
  }

  add(value: StoredValue): Outcome {
    const { key, payload } = value;
    if (key !== "span" && key !== "log") return "foreign";
    const stored = recordIn(parseJson(payload));
    if (stored === undefined) return "unreadable";
    const before = this.#shared.keptBytes + this.#headBytes;
    const head = headOf(stored, value);
    if (this.#isOutline && key === "span") this.#keep(head, readNothing);
    else if (this.#shared.takesUnpacked(payload.length))
      this.#records.push({ ...head, readContents: whenNeeded(stored, head) });
    else this.#pack(head, contentsIn(stored, head));
    this.keptBytes += Math.min(this.#shared.keptBytes + this.#headBytes - before, payload.length);
    return "read";
  }

  history(): History {
    return { messages: [] };
  }

  #pack(head: Head, contents: SpanContents): void {
    const only =
      (head.facts ?? head.loggedCall ?? head.alsoIn) === undefined ? onlyMessageOf(contents) : undefined;
    const repeated = only && this.#shared.messages.find(only);
    if (repeated === undefined) return this.#keep(head, this.#shared.packed(contents));
    if (this.#repeats !== undefined && !continues(this.#repeats, head)) this.#endRepeats();
    this.#repeats ??= { head, messages: [] };
    this.#repeats.messages.push(repeated);
  }

  #keep(head: Head, readContents: ReadContents): void {
    this.#endRepeats();
    this.#records.push({ ...copyOfData(head), readContents });
    this.#headBytes += sizeOfData(head);
  }

  #endRepeats(): void {
    if (this.#repeats === undefined) return;
    const { head, messages } = this.#repeats;
    this.#repeats = undefined;
    this.#keep(
      { ...head, repeatsThrough: head.sequence + BigInt(messages.length - 1) },
      this.#shared.packed({ ...noContents, input: { ...noContents.input, messages } }),
    );
  }
}

/** Returns the sequences of all entries that a record stands for, ascending. */
export function sequencesOf({ alsoIn = [], sequence, repeatsThrough = sequence }: ParsedRecord): bigint[] {
  const length = Number(repeatsThrough - sequence) + 1;
  return [...alsoIn, ...Array.from({ length }, (_, at) => sequence + BigInt(at))];
}

function headOf(stored: TelemetryRecord, { key, sequence, alsoIn, timeNs }: StoredValue): Head {
  const { record, attributes, resourceAttributes } = stored;
  const scope = objectAt(record, "scope");
  const isSpan = key === "span";
  const conversationName = conversationOf(attributes, resourceAttributes);
  return {
    sequence,
    alsoIn,
    timeNs,
    facts: isSpan ? factsOf(stored, timeNs) : undefined,
    loggedCall: isSpan ? undefined : loggedCallOf(stored, { sequence, timeNs }),
    spanId: firstText(record["spanId"]) ?? "",
    name: isSpan ? (scalarText(record["name"]) ?? "") : eventOf(record).name,
    user: userOf(stored),
    conversationName,
    serviceName: resourceAttributes["service.name"],
    instrumentation: { name: firstText(scope["name"]), version: firstText(scope["version"]) },
    isNamedByTracer:
      conversationName !== undefined && releasedConversationOf(attributes, resourceAttributes) === undefined,
  };
}

function contentsIn(stored: TelemetryRecord, { facts }: Head): SpanContents {
  const contents = facts === undefined ? contentsOfLog(stored) : contentsOf(stored, []);
  if (!kindsWithoutValues.has(facts?.kind)) return contents;
  const { input, output } = contents;
  return { ...contents, input: { ...input, value: undefined }, output: { ...output, value: undefined } };
}

function whenNeeded(stored: TelemetryRecord, head: Head): ReadContents {
  let contents: SpanContents | undefined;
  return () => (contents ??= contentsIn(stored, head));
}

function onlyMessageOf({ input, output, failures, caveats }: SpanContents): Message | undefined {
  const others = output.messages.length + failures.length + caveats.length;
  return input.messages.length === 1 && others === 0 ? input.messages[0] : undefined;
}

function continues({ head, messages }: Repeats, next: Head): boolean {
  return (
    next.sequence === head.sequence + BigInt(messages.length) &&
    next.spanId === head.spanId &&
    next.user === head.user &&
    next.conversationName === head.conversationName &&
    next.serviceName === head.serviceName
  );
}
