/**
 * The changed contexts of one node, for the catalog of any node. The commit order has an entry once it is on the disk, and has
 * nothing when it is committed or erased later. So the caller keeps a list of such unsettled contexts, and asks about them again.
 *
 * @module
 */

import { catalogRevision } from "../../indexes/catalog/manifest.ts";
import { changesAfter } from "../../indexes/catalog/store-feed.ts";
import { erasureKey } from "../../core/erasure.ts";
import { refused } from "../../core/reasons.ts";
import { isRemoval } from "../../indexes/derived/change-ranges.ts";
import { orDamaged } from "../../indexes/derived/entry-reader.ts";
import type { IndexSource } from "../../indexes/derived/index-parts.ts";
import { timeSlices } from "../../indexes/derived/time-slices.ts";
import { NodeChangesSchema, NodePlaceSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import { type ForwardedCall, plain } from "../forwarding/call-codecs.ts";
import type { PlainTail } from "../replication/shared-context.ts";
import type { SharedLedger } from "../shared-ledger.ts";
import type { AddedRange, InertVerdicts } from "./inert-verdicts.ts";

/** A context with entries that the node does not know to be committed, or with an erasure that it has yet to carry out. */
export interface UnsettledContext {
  readonly contextId: string;
  /** The entries up to this sequence are settled. */
  readonly after: number;
}

export interface NodePlace {
  /** In the node's commit order, as `StoreFeed` has it. */
  readonly position: string;
  readonly unsettled: readonly UnsettledContext[];
}

export interface NodeChanges extends NodePlace {
  /** Includes all contexts that were unsettled or are. */
  readonly changed: readonly string[];
  /** Those that have lost entries on the node, by an erasure or a removal. */
  readonly erased: readonly string[];
  /** Those of `changed` whose new entries are inert for the readers of `catalogRevision`. */
  readonly inert: readonly string[];
  /** Those of `changed` that were only copied to the node before it became a replica. */
  readonly copied: readonly Pick<AddedRange, "contextId" | "through">[];
  readonly catalogRevision: number;
  readonly behind: number;
  /** True if the place was not of the node's history. The position is then its start. */
  readonly isReplaced: boolean;
}

export interface NodeChangesParts extends IndexSource {
  readonly local: Pick<SharedLedger, "visible" | "plainTailOf" | "copiedThrough" | "readableSizeOf">;
  readonly verdicts: InertVerdicts;
}

interface Settlement {
  readonly hasErasure: boolean;
  /** Undefined if the context is settled. */
  readonly unsettledAfter: number | undefined;
  /** The last sequence that was looked at. */
  readonly latest: number;
  /** Set if it has all the entries in question. */
  readonly tail?: PlainTail | undefined;
}

export const forwardedNodeChanges: ForwardedCall<NodePlace, NodeChanges> = {
  method: "node-changes",
  question: plain(NodePlaceSchema),
  answer: plain(NodeChangesSchema),
};

export const nodeStart: NodePlace = { position: "", unsettled: [] };

/** The caller stores the list with each write to its catalog. */
const unsettledMax = 2048;
/** On a busy node each turn of the event loop is long, and a page of many turns would miss its deadline every time. */
const sliceMs = 3;

/** Returns the next page. Rejects with StoreError or LedgerError. */
export async function nodeChanges(parts: NodeChangesParts, place: NodePlace): Promise<NodeChanges> {
  const settled = new Map(place.unsettled.map(({ contextId, after }) => [contextId, after]));
  const page = await changesAfter(parts, place.position);
  if (page === undefined) {
    const changed = [...settled.keys()];
    const { end: behind } = await parts.store.order();
    return {
      ...nodeStart,
      changed,
      erased: changed,
      inert: [],
      copied: [],
      catalogRevision,
      behind,
      isReplaced: true,
    };
  }
  const erased = new Set(page.changes.filter(isRemoval).map(({ contextId }) => contextId));
  for (const { contextId, after, through } of page.changes)
    settled.set(contextId, Math.min(settled.get(contextId) ?? after, after, through));
  const unsettled: UnsettledContext[] = [];
  const added: AddedRange[] = [];
  const ends = new Map(page.changes.map(({ contextId, through }) => [contextId, through]));
  const pause = timeSlices(parts.clock, sliceMs);
  for (const [contextId, after] of settled) {
    await pause();
    const damaged: Settlement = { hasErasure: false, unsettledAfter: after, latest: 0 };
    const end = erased.has(contextId) ? undefined : ends.get(contextId);
    const { hasErasure, unsettledAfter, latest, tail } =
      (end === undefined ? undefined : knownSettlement(parts, { contextId, after, end })) ??
      (await orDamaged(settlementOf(parts, contextId, after), damaged));
    if (hasErasure) erased.add(contextId);
    if (!erased.has(contextId)) added.push({ contextId, from: after + 1, through: latest, tail });
    if (unsettledAfter !== undefined) unsettled.push({ contextId, after: unsettledAfter });
  }
  if (unsettled.length > unsettledMax)
    throw refused("SCAN_INCOMPLETE", `more than ${unsettledMax} contexts wait for a commit or an erasure`);
  const { position, behind } = page;
  return {
    position,
    unsettled,
    changed: [...settled.keys()],
    erased: [...erased],
    inert: await parts.verdicts.inertAmong(parts, added, sliceMs),
    copied: added.filter(
      ({ contextId, through }) => through > 0 && through <= parts.local.copiedThrough(contextId),
    ),
    catalogRevision,
    behind,
    isReplaced: false,
  };
}

/** Answers from memory, unless the entries after `after` may have an erasure record, or the commit of `end` is not yet announced. */
function knownSettlement(
  { local }: NodeChangesParts,
  { contextId, after, end }: UnsettledContext & { readonly end: number },
): Settlement | undefined {
  const tail = local.plainTailOf(contextId);
  if (tail === undefined || after < tail.after || end > tail.through) return undefined;
  const through = Math.max(after, local.readableSizeOf(contextId) ?? 0);
  // Entries after `end` are on a later page.
  return { hasErasure: false, unsettledAfter: through < end ? through : undefined, latest: end, tail };
}

async function settlementOf(parts: NodeChangesParts, contextId: string, after: number): Promise<Settlement> {
  const { store, local } = parts;
  const head = await store.head(contextId);
  if (head === undefined) return { hasErasure: false, unsettledAfter: undefined, latest: 0 };
  const { log, latest } = head;
  const known = knownSettlement(parts, { contextId, after, end: latest });
  if (known !== undefined) return known;
  const [visible] = await local.visible([{ contextId, head }]);
  const through = Math.max(after, visible?.head.latest ?? 0);
  const firstRecord = { log, after, through, key: erasureKey, entriesMax: 1, bytesMax: 1 };
  const hasErasure = through > after && (await store.read(firstRecord)).length > 0;
  const [pending] = hasErasure ? await store.pendingErasures({ log, sequence: after }, 1) : [];
  if (pending?.log === log && pending.sequence <= through)
    return { hasErasure: false, unsettledAfter: after, latest };
  return { hasErasure, unsettledAfter: through < latest ? through : undefined, latest };
}
