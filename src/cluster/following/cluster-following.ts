import type { Holder } from "../../core/shared-pool.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type {
  EntryCount,
  FollowEvent,
  FollowRequest,
  Lag,
  LagRequest,
} from "../../record/ledger/order/follow-port.ts";
import { follow } from "../../record/ledger/order/follow.ts";
import type { OrderPage } from "../../record/ledger/order/local-order.ts";
import { shortId } from "../../record/ledger/order/order-cursor.ts";
import { walkLag, walkRequest } from "../../record/ledger/order/walk-lag.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import { within } from "../../system/tasks/within.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { notExchanged } from "../replication/refusals.ts";
import { ClusterWalk } from "./cluster-walk.ts";
import type { NodeLink } from "./followed-node.ts";
import { type NodeOrder, type OrderPlace, ownOrder } from "./node-order.ts";
import type { PageQuestion } from "./order-calls.ts";
import { newsWaitMs, RemoteOrder } from "./remote-order.ts";
import { settleCursor } from "./settle-cursor.ts";

/** Serves the followers that are connected to this node, and gives other nodes its order. */
export class ClusterFollowing {
  readonly #parts: ClusterParts;
  readonly #leaders: Pick<LedgerApi, "get">;
  /** By node id, for the nodes of the roster. */
  readonly #remotes = new Map<string, RemoteOrder>();
  /** Changes of contexts since another node first waited for news, from 1 on; 0 before that. */
  #changes = 0;
  readonly #waiting = new Set<() => void>();

  constructor(parts: ClusterParts, leaders: Pick<LedgerApi, "get">) {
    this.#parts = parts;
    this.#leaders = leaders;
  }

  get own(): NodeOrder {
    return ownOrder(this.#parts.local.order);
  }

  /** Answers another node's question for a page of this node's order. */
  async pageForNode({ key, ...place }: PageQuestion): Promise<OrderPage> {
    return await this.own.page(place, key);
  }

  /** Counts the entries that follow a place in this node's order. */
  countForNode({ position, prefix }: OrderPlace): Promise<EntryCount> {
    return this.#parts.local.order.lag(position, prefix, () => true).catch(rethrowForClient);
  }

  follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void> {
    const { order } = this.#parts.local;
    return follow({ ...order.parts, untaken: order.untaken }, request, () => this.#begin(request), signal);
  }

  async lag(asked: LagRequest): Promise<Lag> {
    const request = walkRequest(asked);
    return await walkLag(await this.#begin(request), request, this.#parts.clock);
  }

  /** See {@link settleCursor}. */
  async settle(asked: LagRequest, signal: AbortSignal): Promise<string> {
    const request = walkRequest(asked);
    return await settleCursor(await this.#begin(request), request, signal);
  }

  /** Resolves with the count of changes once it differs from `known`, or after `newsWaitMs`. */
  async news(known: number): Promise<number> {
    const { clock, local } = this.#parts;
    if (this.#changes === 0) {
      this.#changes = 1;
      local.onChange((contextId) => this.#changed(contextId));
    }
    if (known !== this.#changes) return this.#changes;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.add(resolve);
    await within(clock, newsWaitMs, promise, () => {});
    this.#waiting.delete(resolve);
    return this.#changes;
  }

  #begin(request: FollowRequest): Promise<ClusterWalk> {
    const links = (): ReadonlyMap<string, NodeLink> => this.#links(request.holder);
    return ClusterWalk.begin({ clock: this.#parts.clock, leaders: this.#leaders, links }, request);
  }

  #changed(contextId: string): void {
    if (contextId === "") return;
    this.#changes += 1;
    for (const wake of this.#waiting) wake();
  }

  #links(holder?: Holder): ReadonlyMap<string, NodeLink> {
    const { view, local } = this.#parts;
    if (!view.hasExchanged) throw notExchanged();
    const roster = view.roster();
    for (const nodeId of this.#remotes.keys()) if (!roster.includes(nodeId)) this.#remotes.delete(nodeId);
    const own: NodeLink = {
      name: view.nameOf(view.selfId),
      order: ownOrder(local.order, holder),
      onNews: (listener, prefix) => local.order.onNews(listener, prefix),
    };
    const links = new Map([[shortId(view.selfId), own]]);
    for (const nodeId of roster) {
      if (nodeId === view.selfId) continue;
      const remote = this.#remotes.getOrInsertComputed(nodeId, () => new RemoteOrder(this.#parts, nodeId));
      links.set(shortId(nodeId), {
        name: view.nameOf(nodeId),
        order: remote.of(holder),
        onNews: (told) => remote.onNews(told),
      });
    }
    return links;
  }
}
