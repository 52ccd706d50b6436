/**
 * Moves the texts or the counts of a recording to places that no reader knows.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { asList, asObject, type JsonObject } from "../../src/core/json-values.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { namesOf } from "../../src/readers/formats/otel/dialects.ts";
import { spanKindOf } from "../../src/readers/formats/otel/span-kind.ts";
import { recordIn } from "../../src/readers/formats/otel/telemetry-record.ts";
import { countNamed } from "../../src/readers/formats/vocabulary.ts";

/** Takes a span or a log record, and returns the records in its place, by key. */
export type Change = (record: JsonObject, key: string) => (readonly [key: string, record: JsonObject])[];
/** Returns the new name of an attribute that is to be moved. */
export type Renaming = (name: string) => string | undefined;

const contentNames = (["input", "output", "inputMessages", "outputMessages"] as const).flatMap(namesOf);

/** The name says nothing, but keeps the members of a spread list apart. */
export const ofTexts: Renaming = (name) => {
  const at = contentNames.findIndex((known) => `${name}.`.startsWith(`${known}.`));
  if (at >= 0) return `acme.slot${at}${name.slice(contentNames[at]?.length)}`;
  return name === "events" || /^ai\.response\.(?:text|toolCalls)$/.test(name) ? `acme.${name}` : undefined;
};

export const ofCounts: Renaming = (name) => {
  const count = countNamed(name);
  return count && `acme.pile_${count.length}${count[0]}_tokens`;
};

/** Changes the calls of models. */
export function moving(
  renaming: Renaming,
  to: "attribute" | "event" | "log record" | "stray log record",
): Change {
  return (record, key) => {
    const stored = recordIn(record);
    if (key !== "span" || stored === undefined || spanKindOf(stored) !== "llm") return [[key, record]];
    const all = Object.entries(stored.attributes);
    const attributes = Object.fromEntries(all.filter(([name]) => renaming(name) === undefined));
    const moved = Object.fromEntries(
      all.flatMap(([name, value]) => (renaming(name) === undefined ? [] : [[renaming(name), value]])),
    ) as JsonObject;
    if (to === "attribute") return [[key, { ...record, attributes: { ...attributes, ...moved } }]];
    const events = [...asList(record["events"]), { name: "acme.note", attributes: moved }];
    if (to === "event") return [[key, { ...record, attributes, events }]];
    const { traceId, spanId, resource, scope } = record;
    const log = { traceId, resource, scope, eventName: "acme.note", body: moved };
    return [
      [key, { ...record, attributes }],
      ["log", to === "log record" ? { ...log, spanId } : log],
    ];
  };
}

/** Gives the events and log records of the GenAI conventions another name, and hides their attributes. */
export const renamingEvents: Change = (record, key) => {
  const renamed = (event: JsonObject, member: string): JsonObject => {
    const { "event.name": name = event[member], ...own } = asObject(event["attributes"]);
    if (!String(name).startsWith("gen_ai.")) return event;
    const attributes = Object.entries(own).map(([each, value]) => [ofTexts(each) ?? each, value]);
    return { ...event, [member]: "acme.note", attributes: Object.fromEntries(attributes) };
  };
  if (key === "log") return [[key, renamed(record, "eventName")]];
  return [
    [key, { ...record, events: asList(record["events"]).map((each) => renamed(asObject(each), "name")) }],
  ];
};

export function changed(
  contexts: ReadonlyMap<string, readonly Entry[]>,
  change: Change,
): Map<string, Entry[]> {
  const entriesFor = (entry: Entry): Entry[] => {
    if (entry.key !== "span" && entry.key !== "log") return [entry];
    const record = JSON.parse(new TextDecoder().decode(entry.payload)) as JsonObject;
    return change(record, entry.key).map(([key, json]) =>
      create(EntrySchema, { ...entry, key, payload: new TextEncoder().encode(JSON.stringify(json)) }),
    );
  };
  return new Map(
    Array.from(contexts, ([id, entries]) => [
      id,
      entries.flatMap(entriesFor).map((entry, at) => ({ ...entry, sequence: BigInt(at + 1) })),
    ]),
  );
}
