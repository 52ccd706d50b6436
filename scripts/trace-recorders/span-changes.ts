/**
 * Compares the spans and log records of two runs of a setup: their names, the structure of their values, and how they are read.
 *
 * @module
 */

import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { portOf } from "../../test/conversations/contexts-port.ts";
import type { StoredRecording } from "../../test/recordings/recordings.ts";
import { comparedFacts } from "../../test/recordings/truth.ts";
import { readingOf } from "../../test/recordings/variations/reading.ts";

/** Returns a line for each trait that only one of the recordings has: `-` for the old one, `+` for the new one. */
export async function spanChanges(old: StoredRecording, fresh: StoredRecording): Promise<string[]> {
  const [before, after] = [await traitsOf(old), await traitsOf(fresh)];
  return [
    ...Array.from(before.difference(after), (trait) => `- ${trait}`),
    ...Array.from(after.difference(before), (trait) => `+ ${trait}`),
  ];
}

/** A value can change its meaning under the same name, which only the reading shows. */
async function traitsOf({ head: { truth }, contexts }: StoredRecording): Promise<Set<string>> {
  const traces = new Map([...contexts].filter(([id]) => id.startsWith("otel/")));
  const traits = [...traces.values()].flat().flatMap(shapeOf);
  for (const id of traces.keys().filter((each) => !each.startsWith("otel/traces/"))) {
    const conversation = await readConversation(portOf(traces), id);
    if (conversation === undefined) continue;
    const { said, steps, tokens } = readingOf(conversation);
    // A stand-in's counts may depend on the calls before.
    const counted = tokens.map((line) => line.replaceAll(/[1-9]\d*/g, "N"));
    traits.push(...[...said, ...counted, steps.join(", ")].map((line) => `read: ${line}`));
    if (truth === undefined) continue;
    const { read, expected } = comparedFacts(conversation, truth);
    if (Bun.deepEquals(read, expected)) traits.push("read: as it happened");
  }
  return new Set(traits);
}

function shapeOf({ key, payload }: Entry): string[] {
  const record = JSON.parse(new TextDecoder().decode(payload)) as { readonly name?: string };
  const places = placesIn(record, `${key} ${record.name ?? ""}: `);
  return places.map((place) => place.replaceAll(/[\da-f-]{12,}|\d+/g, "N"));
}

/** Senders put JSON into strings, so those are opened too. */
function placesIn(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => placesIn(item, `${path}[]`));
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([name, member]) => placesIn(member, `${path}/${name}`));
  const inner = typeof value === "string" ? objectIn(value) : undefined;
  return inner === undefined
    ? [`${path} ${value === null ? "null" : typeof value}`]
    : placesIn(inner, `${path}"`);
}

function objectIn(text: string): unknown {
  try {
    return /^[[{]/.test(text) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
