/**
 * The changed contexts of all nodes. Each page joins one page of each node.
 *
 * @module
 */

import type { CatalogFeed, FeedPage } from "../../indexes/catalog/catalog-parts.ts";
import { catalogRevision } from "../../indexes/catalog/manifest.ts";
import { orDamaged } from "../../indexes/derived/entry-reader.ts";
import { asError } from "../../core/errors.ts";
import { copiesRequired } from "../../core/write-copies.ts";
import { getDefaults, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { Store } from "../../record/ledger/store-port.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { within } from "../../system/tasks/within.ts";
import { canDoWithout } from "../forwarding/missing-nodes.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { notExchanged } from "../replication/refusals.ts";
import { decodePosition, encodePosition, type FollowedPlace } from "./cluster-position.ts";
import { type NodeChanges, nodeStart } from "./node-changes.ts";
import { type NodeContacts, nodesMissing } from "./node-contacts.ts";
import type { OwedWipe } from "./owed-wipe.ts";

export interface ClusterFeedParts {
  readonly cluster: ClusterParts;
  readonly store: Pick<Store, "order" | "head">;
  readonly contacts: NodeContacts;
  readonly reads: Pick<LedgerApi, "get">;
  readonly wipe: OwedWipe;
  /** Empties the rows of the contexts, and requests the wipe. */
  readonly forget: (contextIds: readonly string[]) => Promise<void>;
  /** Called when the position moves. */
  readonly onNews: () => void;
}

/** One node's part of a page. */
interface NodeStep {
  readonly nodeId: string;
  /** `replaced`: it has another history now. `gone`: it is off the roster. */
  readonly outcome: "answered" | "silent" | "replaced" | "gone";
  readonly before: FollowedPlace;
  readonly place: FollowedPlace;
  readonly changed: readonly string[];
  readonly erased: readonly string[];
  readonly inert: readonly string[];
  /** True if `changed` leaves out entries because this node's own order has them. */
  readonly reliesOnOwn?: boolean;
}

const unfollowed: FollowedPlace = { ...nodeStart, behind: 0, isSilent: false, keepsAlone: false };
const recentPagesMax = 16;
const takeoverLanes = 16;

export class ClusterFeed implements CatalogFeed {
  readonly #parts: ClusterFeedParts;
  /** The last pages that have moved the position, oldest first. */
  readonly #recent: (FeedPage & { readonly after: string })[] = [];

  constructor(parts: ClusterFeedParts) {
    this.#parts = parts;
  }

  /** The rows of erased contexts are emptied before the position can pass the erasure. */
  async page(after: string): Promise<FeedPage | undefined> {
    const { cluster, wipe, forget } = this.#parts;
    const from = decodePosition(after);
    if (from === undefined) return undefined;
    if (from.owesWipe) wipe.inherit();
    if (!cluster.view.hasExchanged) throw notExchanged();
    const nodeIds = [...new Set([...Object.keys(from.nodes), ...cluster.view.roster()])];
    const stepOf = (nodeId: string): Promise<NodeStep> =>
      this.#step(nodeId, from.nodes[nodeId] ?? unfollowed);
    const steps = await Promise.all(nodeIds.map(stepOf));
    // Those entries may have arrived here after this node's step.
    if (steps.some(({ reliesOnOwn }) => reliesOnOwn === true))
      steps[nodeIds.indexOf(cluster.view.selfId)] = await stepOf(cluster.view.selfId);
    const lost = steps.filter(isLost);
    if (mayHaveLostEntries(lost)) return undefined;
    const erased = steps.flatMap((step) => step.erased);
    if (erased.length > 0) await forget(erased);
    const members = steps.filter(({ outcome }) => outcome !== "gone");
    const withDoubt = (place: FollowedPlace): FollowedPlace =>
      place.isSilent && lost.length > 0 ? { ...place, hasLastCopies: true } : place;
    const nodes = Object.fromEntries(members.map(({ nodeId, place }) => [nodeId, withDoubt(place)]));
    const behind = behindOf(Object.values(nodes));
    const contextIds = new Set(steps.flatMap(({ changed }) => changed));
    const notInert = steps.flatMap(({ changed, inert }) => [...new Set(changed).difference(new Set(inert))]);
    const inert = contextIds.difference(new Set(notInert));
    const page: FeedPage = {
      contextIds: [...contextIds],
      inertAmong: async (asked) => asked.filter((id) => inert.has(id)),
      position: encodePosition({ nodes, owesWipe: wipe.isOwed }),
      behind,
      failure: behind > 0 ? undefined : await this.#checkSilent(members).then(() => undefined, asError),
    };
    if (page.position !== after) this.#moved(after, page);
    return page;
  }

  async replay(after: string): Promise<FeedPage | undefined> {
    const first = this.#recent.findIndex((page) => page.after === after);
    const last = this.#recent.at(-1);
    if (first === -1 || last === undefined) return undefined;
    const contextIds = new Set(this.#recent.slice(first).flatMap((page) => page.contextIds));
    return { contextIds: [...contextIds], position: last.position, behind: 0 };
  }

  /** Asks no other node. At the start it is never 0, because others may have entries. */
  async behind(position: string): Promise<number> {
    const places = Object.values(decodePosition(position)?.nodes ?? {});
    return places.length > 0 ? behindOf(places) : Math.max(1, (await this.#parts.store.order()).end);
  }

  async #step(nodeId: string, before: FollowedPlace): Promise<NodeStep> {
    const { cluster, contacts } = this.#parts;
    const { view, rules } = cluster;
    const isMember = view.roster().includes(nodeId);
    const changes = isMember ? await contacts.changesOf(nodeId, before) : undefined;
    if (changes === undefined) {
      // A row may have been read from it before it had carried out an erasure.
      const doubtful = before.isSilent ? [] : before.unsettled.map(({ contextId }) => contextId);
      const place = { ...before, behind: 0, isSilent: true };
      const outcome = isMember ? "silent" : "gone";
      return { nodeId, outcome, before, place, changed: doubtful, erased: doubtful, inert: [] };
    }
    const { position, unsettled, behind, erased, isReplaced } = changes;
    const known = await this.#storedHere(nodeId, changes.copied);
    const changed = changes.changed.filter((contextId) => !known.has(contextId));
    const keepsAlone = copiesRequired(rules.writeCopies, rules.replicas) < 2 || view.mayKeepAlone(nodeId);
    const place = { position, unsettled, behind, isSilent: false, keepsAlone };
    // Other readers may know other formats.
    const inert = changes.catalogRevision === catalogRevision ? changes.inert : [];
    const outcome = isReplaced ? "replaced" : "answered";
    return { nodeId, outcome, before, place, changed, erased, inert, reliesOnOwn: known.size > 0 };
  }

  /** Returns those of another node's new copies that this node has too. Without this, every catalog would read all that a new node gets. */
  async #storedHere(nodeId: string, copied: NodeChanges["copied"]): Promise<ReadonlySet<string>> {
    const { cluster, store } = this.#parts;
    const { rules } = cluster;
    const stored = new Set<string>();
    // Where one copy is enough, this node may have another history.
    if (nodeId === cluster.view.selfId || rules.writeCopies === "1") return stored;
    for (const { contextId, through } of copied) {
      const head = await orDamaged(store.head(contextId), undefined);
      if (head !== undefined && head.latest >= through) stored.add(contextId);
    }
    return stored;
  }

  /** Rejects unless the nodes that have answered show every acknowledged entry. */
  async #checkSilent(members: readonly NodeStep[]): Promise<void> {
    const { cluster, reads } = this.#parts;
    const { rules } = cluster;
    const silent = members.filter(({ place }) => place.isSilent).map(({ nodeId }) => nodeId);
    if (silent.length === 0) return;
    if (!canDoWithout(silent, cluster)) throw nodesMissing(cluster.view, silent);
    const unsettled = members.flatMap(({ place }) => (place.isSilent ? [] : place.unsettled));
    if (unsettled.length === 0) return;
    // Only the silent node may know that these are committed, until a read makes another replica their leader.
    const replicas = Math.min(rules.replicas, members.length);
    if (replicas - silent.length < copiesRequired(rules.writeCopies, replicas))
      throw nodesMissing(cluster.view, silent);
    const contextIds = [...new Set(unsettled.map(({ contextId }) => contextId))];
    // Nobody takes over from a node that still counts as alive, and a read may wait for it.
    const isHanging = silent.some((nodeId) => cluster.view.isSilent(nodeId));
    const giveUp = (): Promise<never> => Promise.reject(nodesMissing(cluster.view, silent));
    await inLanes(contextIds, takeoverLanes, async (contextId) => {
      const read = reads.get({ ...getDefaults, contextId, limit: 1, maxBytes: 1 });
      await (isHanging ? within(cluster.clock, cluster.timing.readRetryMs, read, giveUp) : read);
    });
  }

  #moved(after: string, page: FeedPage): void {
    this.#recent.push({ ...page, after });
    if (this.#recent.length > recentPagesMax) this.#recent.shift();
    this.#parts.onNews();
  }
}

function behindOf(places: readonly FollowedPlace[]): number {
  return Math.max(...places.map(({ behind }) => behind));
}

function isLost({ outcome }: NodeStep): boolean {
  return outcome === "gone" || outcome === "replaced";
}

/** True if rows may have entries that no node has any more. No commit order tells of those, and no erasure reaches them. */
function mayHaveLostEntries(lost: readonly NodeStep[]): boolean {
  return lost.length > 1 || lost.some(({ before }) => before.keepsAlone || before.hasLastCopies === true);
}
