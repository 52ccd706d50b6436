/**
 * Changes the history of a session, whole or not at all.
 *
 * The idempotency key of a marker names the marker before it. So the ledger accepts only one of the markers that follow from the same
 * state, and the other writers read again. A writer erases its marker if a failover has given the sequences in it to other entries.
 *
 * @module
 */

import { type LedgerEntry, readFailure } from "../../client/index.ts";
import { utf8Length } from "../../core/utf8.ts";
import { pause } from "../../client/pause.ts";
import { limits } from "../../core/limits.ts";
import type { Head, History, Place } from "./history.ts";
import { type EncodedItem, type Marker, markerKey, type Operation, ownSdk, type Range } from "./layout.ts";

/** The waits for another writer's marker double up to this one: about 30 s in all. */
const waitMsMax = 16_384;

export interface Change {
  readonly kind: Marker["kind"];
  /** As in `Marker`. */
  readonly through: number;
  /** The newest entry that the plan has read. */
  readonly newest: Place | undefined;
  readonly removes?: readonly LedgerEntry[] | "all";
  readonly adds?: readonly EncodedItem[];
  readonly operation?: Operation;
}

/** The user and the labels of new items. */
export type RunMetadata = Readonly<Record<string, string>>;

/** Returns the change to make to a history with this head, if any. */
export type Plan = (history: History, head: Head) => Promise<Change | undefined>;

/** Returns the entries of the items; none if the history that they belong to is deleted. */
export async function addItems(
  history: History,
  items: readonly EncodedItem[],
  metadata: RunMetadata,
): Promise<readonly Place[]> {
  const bytes = items.reduce((sum, { payload }) => sum + utf8Length(payload), 0);
  // Within these limits no item is split, and all fit in one batch.
  if (items.length <= limits.batchEntriesMax && bytes <= limits.payloadBytesMax)
    return (await put(history, items, metadata, {})) ?? [];
  const plan: Plan = async (_, head) => {
    const { through, newest } = await history.tail(head, 0);
    return { kind: "add", through, newest, adds: items };
  };
  const made = await changeHistory(history, plan, metadata);
  return typeof made === "string" ? [] : made.added;
}

/** The entries of the items that a change has added and removed; or why it was not made. */
type Outcome =
  { readonly added: readonly Place[]; readonly removes: Change["removes"] } | "no change" | "deleted";

/** Makes the change that `plan` returns, if any. Calls `plan` again whenever the history may have changed. */
export async function changeHistory(history: History, plan: Plan, metadata: RunMetadata): Promise<Outcome> {
  let staged: readonly EncodedItem[] = [];
  let added: readonly Place[] = [];
  for (;;) {
    const head = await history.head();
    const change = await plan(history, head);
    if (change === undefined) return "no change";
    const { adds = [], removes = [], newest, ...fields } = change;
    if (adds.length !== staged.length || adds.some(({ payload }, at) => payload !== staged[at]?.payload)) {
      const stored = await put(history, adds, metadata, { staged: "true" });
      if (stored === undefined) return "deleted";
      [staged, added] = [adds, stored];
      continue;
    }
    const marker: Marker = {
      ...fields,
      start: removes === "all" ? change.through : head.start,
      removes: removes === "all" ? [] : removes.map(({ sequence }) => Number(sequence)),
      adds: rangesOf(added),
    };
    const sequence = await appendMarker(history, marker, head);
    if (sequence === undefined) continue;
    const named = new Map([newest, added.at(-1)].flatMap((place) => (place ? [[place.id, place]] : [])));
    const areThere = await Promise.all(
      [...named.values()].map(async (place) => place.sequence < sequence && (await history.has(place))),
    );
    if (areThere.every(Boolean)) return { added, removes };
    await history.ledger.erase(history.contextId, sequence, { reason: "named entries that a failover lost" });
    [staged, added] = [[], []];
  }
}

/** Returns undefined if the history that the items belong to is deleted. */
async function put(
  { ledger, contextId, fence }: History,
  items: readonly EncodedItem[],
  metadata: RunMetadata,
  marks: Record<string, string>,
): Promise<readonly Place[] | undefined> {
  const receipts = await ledger.putBatch(
    contextId,
    items.map((item) => ({
      ...item,
      metadata: { ...(item.metadata ?? { sdk: ownSdk, ...metadata }), ...marks },
    })),
  );
  return (await fence?.keeps(receipts)) === false ? undefined : receipts;
}

function rangesOf(places: readonly Place[]): Range[] {
  const ranges: [number, number][] = [];
  for (const place of places) {
    const sequence = Number(place.sequence);
    const last = ranges.at(-1);
    if (last?.[1] === sequence - 1) last[1] = sequence;
    else ranges.push([sequence, sequence]);
  }
  return ranges;
}

/** Returns its sequence; undefined if another writer's marker follows the head already. */
async function appendMarker(history: History, marker: Marker, head: Head): Promise<bigint | undefined> {
  const { ledger, contextId } = history;
  // Without the id, the ledger would take the equal marker of another writer for a retry.
  const payload = { ...marker, id: crypto.randomUUID() };
  let previous = BigInt(head.sequence);
  for (let waitMs = 1; waitMs <= waitMsMax;) {
    try {
      const { duplicate, entry } = await ledger.append(contextId, markerKey, payload, {
        idempotencyKey: `marker-after:${previous}`,
      });
      // An erased marker keeps its idempotency key, and answers any payload as a duplicate.
      if (!duplicate || entry.erased === undefined) return entry.sequence;
      previous = entry.sequence;
    } catch (error) {
      if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
      // The other marker cannot be read before it is committed.
      await pause(waitMs, undefined);
      if ((await history.head()).sequence !== head.sequence) return undefined;
      waitMs *= 2;
    }
  }
  throw new Error(
    `an entry of ${contextId} has the idempotency key marker-after:${previous}, but is not committed or not a marker: try again, or erase that entry`,
  );
}
