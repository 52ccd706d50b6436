/**
 * Finds the part of one conversation in a trace. A long list is divided once, at its first use, so its items must not change
 * afterwards.
 *
 * @module
 */

import { conversationSegmentOf } from "./pointers.ts";
import type { PlacedRecord, Span, Trace } from "./trace.ts";

type Selector<Item> = (list: readonly Item[], key: string) => readonly Item[];

/** A shorter list is searched faster than it is divided. */
const dividedFromLength = 32;

/** Returns a function that finds the places of the items with a key, ascending. */
function placeFinder<Item>(
  keyOf: (item: Item) => string | undefined,
): (list: readonly Item[], key: string) => readonly number[] {
  const divided = new WeakMap<readonly Item[], Map<string | undefined, number[]>>();
  const divide = (list: readonly Item[]): Map<string | undefined, number[]> =>
    Map.groupBy(list.keys(), (at) => keyOf(list[at] as Item));
  return (list, key) => divided.getOrInsertComputed(list, divide).get(key) ?? [];
}

function selector<Item>(
  keyOf: (item: Item) => string | undefined,
  placesOf = placeFinder(keyOf),
): Selector<Item> {
  return (list, key) =>
    list.length < dividedFromLength
      ? list.filter((item) => keyOf(item) === key)
      : placesOf(list, key).map((at) => list[at] as Item);
}

/** Returns `derive` with a memory for long traces. */
function perTrace<Result>(derive: (trace: Trace) => Result): (trace: Trace) => Result {
  const derived = new WeakMap<Trace, Result>();
  return (trace) =>
    trace.spans.length + trace.logs.length < dividedFromLength
      ? derive(trace)
      : derived.getOrInsertComputed(trace, derive);
}

/** The key is the last part of the id of a conversation's context. */
export const spansNamed: Selector<Span> = selector(({ conversation }) => conversation);

/** Like {@link spansNamed}, for the records that name it themselves. */
export const recordsNamed: Selector<PlacedRecord> = selector(({ named }) => named);

export const spansWithId: Selector<Span> = selector(({ id }) => id);

/** Returns the log records whose span is missing. */
export const strayLogsOf: (trace: Trace) => readonly PlacedRecord[] = perTrace(({ spans, logs }) => {
  if (logs.length === 0) return logs;
  const ids = new Set(spans.map(({ id }) => id));
  return logs.filter(({ spanId }) => !ids.has(spanId));
});

const allEvaluated = perTrace(({ spans, logs }) =>
  [...spans, ...logs].filter(({ evaluations }) => evaluations !== undefined),
);
const placesOfNamed = placeFinder<PlacedRecord>(({ named }) => named ?? "");

/** Returns the records with evaluations that name this conversation or none. Without `name` it returns all. */
export function evaluatedRecordsOf(trace: Trace, name: string | undefined): readonly PlacedRecord[] {
  const records = allEvaluated(trace);
  if (name === undefined || records.length === 0) return records;
  const places = [...new Set([name, ""])].flatMap((key) => placesOfNamed(records, key));
  return places.toSorted((a, b) => a - b).map((at) => records[at] as PlacedRecord);
}

const placesOfContexts = placeFinder(conversationSegmentOf);
const contextsNamed = selector(conversationSegmentOf, placesOfContexts);
const innerIdsOf = perTrace(({ innerIds }) => [...innerIds]);
const innerIdsWithin = selector<readonly [string, string]>(([, outer]) => conversationSegmentOf(outer));

/** Returns those of a trace's `conversations` that its services have for the conversation of `id`. */
export function contextsLike(conversations: readonly string[], id: string): readonly string[] {
  return contextsNamed(conversations, conversationSegmentOf(id));
}

/** Returns all others. It copies a long list, and looks at none of its items. */
export function contextsUnlike(conversations: readonly string[], id: string): readonly string[] {
  const own = conversationSegmentOf(id);
  if (conversations.length < dividedFromLength)
    return conversations.filter((each) => conversationSegmentOf(each) !== own);
  return placesOfContexts(conversations, own).reduceRight((rest, at) => rest.toSpliced(at, 1), conversations);
}

/** Returns the contexts of the inner agents of the conversation of `id`. */
export function innerContextsOf(trace: Trace, id: string): string[] {
  return innerIdsWithin(innerIdsOf(trace), conversationSegmentOf(id)).map(([inner]) => inner);
}
