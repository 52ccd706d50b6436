import type { OrderPage } from "../../record/ledger/order/local-order.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { delay } from "../../system/tasks/delay.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import { type AskedCall, askNode } from "../forwarding/call-codecs.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import type { NodeOrder, OrderPlace } from "./node-order.ts";
import {
  forwardedOrderNews,
  forwardedOrderPage,
  forwardedOrderSizes,
  forwardedOrderStart,
} from "./order-calls.ts";

/** A node answers a wait for news after so long without any. */
export const newsWaitMs = 4000;
const newsRetryMs = 500;
/** Calls that all followers of this node have under way at one other node: replication needs the same link. */
const callsMax = 16;

/** The order of another node. All followers of this node share it, with one wait for its news. */
export class RemoteOrder {
  readonly #parts: ClusterParts;
  readonly #nodeId: string;
  readonly #calls = new FairQueue({
    runningMax: callsMax,
    waitingMax: limits.watchersMax,
    calls: "reads of followers",
  });
  /** Pages that wait for their call, by their questions. */
  readonly #pages = new Map<string, Promise<OrderPage>>();
  readonly #listeners = new Set<() => void>();
  #isListening = false;
  /** True from a wait for news that failed to the next that succeeds. Calls fail at once so long. */
  #isSilent = false;

  constructor(parts: ClusterParts, nodeId: string) {
    this.#parts = parts;
    this.#nodeId = nodeId;
  }

  /** Returns the order with calls that take the turns of `holder`. */
  of(holder: Holder | undefined): NodeOrder {
    return {
      start: (from) => this.#callInTurn(holder, forwardedOrderStart, from),
      page: (place, key) => this.#page(holder, place, key),
      sizes: (place, contextIds) => this.#callInTurn(holder, forwardedOrderSizes, { ...place, contextIds }),
    };
  }

  /** Calls `listener` when any context has changed on the node, until the returned function is called. */
  onNews(listener: () => void): () => void {
    this.#listeners.add(listener);
    if (!this.#isListening) this.#listen().catch(reportError);
    return () => this.#listeners.delete(listener);
  }

  async #listen(): Promise<void> {
    this.#isListening = true;
    // No node has the count 0, so it answers the first wait at once.
    for (let known = 0; this.#listeners.size > 0;) {
      const changes = await this.#call(forwardedOrderNews, known, newsWaitMs).catch(() => {
        this.#isSilent = true;
        return 0;
      });
      if (changes === 0) await delay(this.#parts.clock, newsRetryMs);
      else this.#isSilent = false;
      if (changes !== known) for (const listener of this.#listeners) listener();
      known = changes;
    }
    this.#isListening = false;
    this.#isSilent = false;
  }

  async #page(holder: Holder | undefined, place: OrderPlace, key: string): Promise<OrderPage> {
    const { clock, local } = this.#parts;
    const name = JSON.stringify([place.orderId, place.position, place.prefix, key]);
    const page = await this.#pages.getOrInsertComputed(name, async () => {
      await clock.yield();
      // A later follower may have heard of a commit that this call does not see.
      this.#pages.delete(name);
      return await this.#callInTurn(holder, forwardedOrderPage, { ...place, key, withErased: true });
    });
    // All who share the page would otherwise pass it on in one turn of the event loop.
    if (page.items.length > 0) await local.order.turns.share(holder);
    return local.order.fitted(page);
  }

  #callInTurn<Input, Output>(
    holder: Holder | undefined,
    call: AskedCall<Input, Output>,
    input: Input,
  ): Promise<Output> {
    return this.#calls.run(holder, undefined, () => this.#call(call, input));
  }

  async #call<Input, Output>(call: AskedCall<Input, Output>, input: Input, waitMs = 0): Promise<Output> {
    const { relays, view, timing } = this.#parts;
    if (!view.isAlive(this.#nodeId) || (this.#isSilent && waitMs === 0))
      throw refused("HOME_UNREACHABLE", `node ${view.nameOf(this.#nodeId)} does not answer`);
    return await askNode(relays, this.#nodeId, call, input, { timeoutMs: timing.listMs + waitMs });
  }
}
