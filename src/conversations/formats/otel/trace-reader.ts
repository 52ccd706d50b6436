/**
 * Reads the entries of a trace into records that hold what their attributes say, and not the attributes themselves.
 *
 * @module
 */

import { firstText, objectAt, scalarText } from "../../../core/json-values.ts";
import { conversationOf, releasedConversationOf } from "../../../core/span-conversation.ts";
import type { Source } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import { contentsOfLog } from "./log-contents.ts";
import { contentsOf, type SpanContents } from "./span-contents.ts";
import { eventOf } from "./span-events.ts";
import { factsOf, type SpanFacts, userOf } from "./span.ts";
import { recordIn } from "./telemetry-record.ts";

/** A span or a log record. */
export interface ParsedRecord extends Source {
  /** Missing for a log record. */
  readonly facts?: SpanFacts | undefined;
  /** The id of the span, or of the span that a log record belongs to. */
  readonly spanId: string;
  /** Of the span, or of a log record's event. */
  readonly name: string;
  /** The user, the conversation and the service that the record itself names. */
  readonly user: string | undefined;
  readonly conversationName: string | undefined;
  readonly serviceName: unknown;
  readonly instrumentation: { readonly name: string | undefined; readonly version: string | undefined };
  /** Only LangSmith or Langfuse names the conversation. Servers up to 0.3.0 wrote no pointer for such a name. */
  readonly isNamedByTracer: boolean;
  readonly contents: SpanContents;
}

/** Parses each entry when it is added, so a caller can pause between entries. Only all traces together tell the messages. */
export class TraceReader implements FormatReader {
  readonly records: ParsedRecord[] = [];

  add({ key, payload, sequence, alsoIn, timeNs }: StoredValue): Outcome {
    if (key !== "span" && key !== "log") return "foreign";
    const stored = recordIn(parseJson(payload));
    if (stored === undefined) return "unreadable";
    const { record, attributes, resourceAttributes } = stored;
    const scope = objectAt(record, "scope");
    const isSpan = key === "span";
    const conversationName = conversationOf(attributes, resourceAttributes);
    this.records.push({
      sequence,
      alsoIn,
      timeNs,
      facts: isSpan ? factsOf(stored, timeNs) : undefined,
      spanId: firstText(record["spanId"]) ?? "",
      name: isSpan ? (scalarText(record["name"]) ?? "") : eventOf(record).name,
      user: userOf(stored),
      conversationName,
      serviceName: resourceAttributes["service.name"],
      instrumentation: { name: firstText(scope["name"]), version: firstText(scope["version"]) },
      isNamedByTracer:
        conversationName !== undefined &&
        releasedConversationOf(attributes, resourceAttributes) === undefined,
      contents: isSpan ? contentsOf(stored, []) : contentsOfLog(stored),
    });
    return "read";
  }

  history(): History {
    return { messages: [] };
  }
}
