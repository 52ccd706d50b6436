/**
 * The events of a span. Log records are read as events too.
 *
 * @module
 */

import {
  asList,
  asObject,
  isJsonObject,
  type JsonObject,
  objectAt,
  scalarText,
} from "../../../core/json-values.ts";
import type { Finish } from "../../message.ts";
import { finishIn } from "../response/finish.ts";
import { decoded, decodedAttribute, factValue } from "./attributes.ts";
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

/** Returns the reason that events give for the end of the first choice. */
export function finishOfEvents(events: readonly SpanEvent[]): Finish | undefined {
  if (events.length === 0) return undefined;
  const choices = messageEventsOf(events, "output")
    .map(({ body }) => asObject(body))
    .filter(({ index }) => !(Number(index) > 0));
  const listed = events
    .flatMap(({ attributes, body }) => [attributes, asObject(body)])
    .map((holder) => asObject(asList(factValue(holder, "outputMessages"))[0]));
  return finishIn([...choices.flatMap((choice) => [choice, objectAt(choice, "message")]), ...listed]);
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
