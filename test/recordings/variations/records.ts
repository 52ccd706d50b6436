/**
 * Changes the stored spans and log records of a recording, without any help of the readers.
 *
 * @module
 */

import { isJsonObject, type JsonObject } from "../../../src/core/json-values.ts";
import type { Entry } from "../../../src/gen/converge/context/v1/context_pb.ts";

export type Contexts = ReadonlyMap<string, readonly Entry[]>;
/** Returns its argument if it changes nothing. */
export type Change<Value> = (value: Value) => Value;

const decoder = new TextDecoder();
const encoder = new TextEncoder();
const parsedRecords = new WeakMap<Entry, JsonObject>();

export function recordOf(entry: Entry): JsonObject {
  return parsedRecords.getOrInsertComputed(
    entry,
    () => JSON.parse(decoder.decode(entry.payload)) as JsonObject,
  );
}

export function withRecord(entry: Entry, record: JsonObject): Entry {
  return { ...entry, payload: encoder.encode(JSON.stringify(record)) };
}

export function changedEntries(contexts: Contexts, change: Change<readonly Entry[]>): Contexts {
  const changed = Array.from(contexts, ([id, entries]) => [id, change(entries)] as const);
  return changed.every(([id, entries]) => entries === contexts.get(id)) ? contexts : new Map(changed);
}

export function changedRecords(contexts: Contexts, change: Change<JsonObject>): Contexts {
  return changedEntries(contexts, (entries) =>
    changedItems(entries, (entry) => {
      if (entry.key !== "span" && entry.key !== "log") return entry;
      const record = change(recordOf(entry));
      return record === recordOf(entry) ? entry : withRecord(entry, record);
    }),
  );
}

/** Gives `change` each value, the inner ones first, also within texts of JSON. A member that becomes undefined is not stored. */
export function changedValues(value: unknown, change: Change<unknown>): unknown {
  if (Array.isArray(value)) return change(changedItems(value, (item) => changedValues(item, change)));
  if (isJsonObject(value)) {
    let copy: Record<string, unknown> | undefined;
    for (const name in value) {
      const member = changedValues(value[name], change);
      if (member !== value[name]) (copy ??= { ...value })[name] = member;
    }
    return change(copy ?? value);
  }
  const inner = jsonIn(value);
  if (inner === undefined) return change(value);
  const changed = changedValues(inner, change);
  return changed === inner ? value : JSON.stringify(changed);
}

function changedItems<Item>(items: readonly Item[], change: Change<Item>): readonly Item[] {
  const changed = items.map(change);
  return changed.every((item, at) => item === items[at]) ? items : changed;
}

function jsonIn(value: unknown): unknown {
  if (typeof value !== "string" || (value[0] !== "[" && value[0] !== "{")) return undefined;
  try {
    return JSON.parse(value);
  } catch {
    return undefined;
  }
}
