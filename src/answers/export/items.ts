/**
 * Decodes the current items of LangGraph's store, and the state and the memories of ADK.
 *
 * @module
 */

import { updatedNsOf } from "../../adapters/langgraph/store/times.ts";
import { idOf } from "../../adapters/names.ts";
import { asObject } from "../../core/json-values.ts";
import type { Part } from "../erasure/model/parts.ts";
import type { ErasurePort } from "../erasure/model/port.ts";
import { adkUserOf } from "../../readers/formats/adk/copies.ts";
import { memoryMarkers } from "../../readers/formats/adk/words.ts";
import type { StoredValue } from "../../readers/formats/format-reader.ts";
import { rangesByContext, valuesIn } from "./planned-entries.ts";
import { dateOf, storedJsonOf } from "./stored-json.ts";

interface Item {
  /** `entry` is one that no store has written. */
  readonly kind: "item" | "memory" | "state" | "entry";
  readonly context: string;
  readonly key: string;
  readonly updated: Date;
  readonly value: unknown;
}

type Values = () => AsyncIterable<StoredValue>;

const itemKinds: ReadonlySet<string | undefined> = new Set(["indexeditem", "plainitem"]);
const bookkeepingKinds: ReadonlySet<string | undefined> = new Set(["indexedtext", "refresheditem"]);

export async function* itemsIn(port: ErasurePort, parts: readonly Part[]): AsyncGenerator<Item, void> {
  for (const [context, ranges] of rangesByContext(parts)) {
    const values: Values = () => valuesIn(port, context, ranges);
    const isAdk = adkUserOf(context) !== undefined;
    yield* isAdk && context.endsWith("/state") ? stateIn(context, values) : newestIn(context, values, isAdk);
  }
}

/** It reads twice, so that it keeps only the sequence of each key. */
async function* newestIn(context: string, values: Values, isMemory: boolean): AsyncGenerator<Item, void> {
  const isCopy = ({ key, metadata }: StoredValue): boolean =>
    isMemory ? metadata["text"] === "+" || memoryMarkers.has(key) : bookkeepingKinds.has(metadata["kind"]);
  const newest = new Map<string, bigint>();
  for await (const value of values()) if (!isCopy(value)) newest.set(value.key, value.sequence);
  for await (const value of values()) {
    const { key, metadata, sequence, payload, timeNs } = value;
    if (isCopy(value) || metadata["kind"] === "deleteditem") continue;
    const kind = isMemory ? "memory" : itemKinds.has(metadata["kind"]) ? "item" : "entry";
    if (kind !== "entry" && sequence < (newest.get(key) ?? 0n)) continue;
    const name = kind === "item" ? (key === "%" ? "" : (idOf(metadata["key"] ?? key) ?? key)) : key;
    yield {
      kind,
      context,
      key: name,
      updated: dateOf(updatedNsOf({ metadata, appendedAtNs: timeNs })),
      value: storedJsonOf(payload),
    };
  }
}

/** Each change sets some names. A snapshot repeats the changes up to `through`, which retention may have erased since. */
async function* stateIn(context: string, values: Values): AsyncGenerator<Item, void> {
  const state = new Map<string, { readonly item: Item; readonly sequence: number }>();
  const large = new Map<string | undefined, Uint8Array>();
  for await (const { key, metadata, payload, sequence, timeNs } of values()) {
    if (key === "large") large.set(String(sequence), payload);
    if (key !== "snapshot" && !key.startsWith("change:")) continue;
    const asOf = Number(key === "snapshot" ? metadata["through"] : sequence);
    const changes = asObject(storedJsonOf(large.get(metadata["large"]) ?? payload));
    large.delete(metadata["large"]);
    for (const [name, value] of Object.entries(changes)) {
      if ((state.get(name)?.sequence ?? 0) >= asOf) continue;
      state.set(name, {
        item: { kind: "state", context, key: name, updated: dateOf(timeNs), value },
        sequence: asOf,
      });
    }
  }
  for (const { item } of state.values()) yield item;
}
