/**
 * The events of a span. Log records are read as events too.
 *
 * @module
 */

import { asList, isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import { decoded, decodedAttribute } from "./attributes.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

export interface SpanEvent {
  readonly name: string;
  readonly attributes: JsonObject;
  readonly body: unknown;
}

export type Direction = "input" | "output";

/** The first group is the role. */
const messageEvents = { input: /^gen_ai\.(\w+)\.message$/, output: /^gen_ai\.choice$/ };

export function eventOf(event: JsonObject): SpanEvent {
  const attributes = objectAt(event, "attributes");
  const name = scalarText(event["name"] ?? event["eventName"] ?? attributes["event.name"]) ?? "";
  return { name, attributes, body: event["body"] };
}

/** Logfire has the attributes of all events in one attribute. */
export function eventsOf({ record, attributes }: TelemetryRecord): SpanEvent[] {
  const embedded = asList(decodedAttribute(attributes, "events")).map((own) => ({ attributes: own }));
  return [...asList(record["events"]), ...embedded].filter(isJsonObject).map(eventOf);
}

/** Earlier GenAI conventions have one event for each message, and one for each choice. */
export function messageEventsOf(
  events: readonly SpanEvent[],
  direction: Direction,
): { role: string; body: unknown }[] {
  return events.flatMap(({ name, attributes, body }) => {
    const found = messageEvents[direction].exec(name);
    if (found === null) return [];
    const role = found[1] ?? "assistant";
    // Without a body, the attributes are the message, or nothing was recorded.
    return { role, body: decoded(body ?? attributes["gen_ai.event.content"]) ?? { role, ...attributes } };
  });
}
