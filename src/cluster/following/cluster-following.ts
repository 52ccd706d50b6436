import { LedgerError } from "../../core/errors.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { FollowEvent, FollowRequest, Lag, LagRequest } from "../../record/ledger/order/follow-port.ts";
import { follow } from "../../record/ledger/order/follow.ts";
import type { OrderPage } from "../../record/ledger/order/local-order.ts";
import { OrderCursors, shortId } from "../../record/ledger/order/order-cursor.ts";
import { within } from "../../system/tasks/within.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { notExchanged } from "../replication/refusals.ts";
import { ClusterWalk } from "./cluster-walk.ts";
import type { NodeLink } from "./followed-node.ts";
import { type NodeOrder, ownOrder } from "./node-order.ts";
import type { PageQuestion } from "./order-calls.ts";
import { newsWaitMs, RemoteOrder } from "./remote-order.ts";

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

  follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void> {
    const { clock, local } = this.#parts;
    const parts = { clock, leaders: this.#leaders, links: () => this.#links(request.holder) };
    const own = { ...local.order.parts, untaken: local.order.untaken };
    return follow(own, request, () => ClusterWalk.begin(parts, request), signal);
  }

  /** Returns the lag in the order that has most entries left, and the oldest time in any. A node that does not answer is left out. */
  async lag({ prefix, cursor, readable }: LagRequest): Promise<Lag> {
    const marks = cursor === "" ? [] : new OrderCursors(prefix).parse(cursor, "cursor");
    const asking = [...this.#links()].map(async ([nodeId, { order }]): Promise<Lag> => {
      try {
        const { mark } = await order.start(marks.find((one) => one.nodeId === nodeId) ?? "beginning");
        const place = { orderId: mark.orderId, position: mark.position, prefix: readable?.prefix ?? prefix };
        return await order.lag(place, (contextId) => readable?.includes(contextId) ?? true);
      } catch (error) {
        if (!(error instanceof LedgerError)) throw error;
        return { entries: 0, isLowerBound: true, oldestAtNs: undefined };
      }
    });
    const lags = await Promise.all(asking);
    const times = lags.flatMap(({ oldestAtNs }) => oldestAtNs ?? []);
    return {
      entries: Math.max(...lags.map(({ entries }) => entries)),
      isLowerBound: lags.some(({ isLowerBound }) => isLowerBound),
      oldestAtNs: times.toSorted((a, b) => Number(a - b))[0],
    };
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
