import type { Lag } from "../../ledger/order/follow-port.ts";
import type { OrderPage, OrderStart } from "../../ledger/order/local-order.ts";
import { assert } from "../../core/assert.ts";
import { refused } from "../../core/reasons.ts";
import { SerialQueue } from "../../tasks/serial.ts";
import type { AskedCall } from "../forwarding/calls.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { delay } from "../replication/parts.ts";
import { hasReason } from "../rules/failures.ts";
import type { NodeOrder, OrderPlace, StartPoint } from "./node-order.ts";
import {
  forwardedOrderLag,
  forwardedOrderNews,
  forwardedOrderPage,
  forwardedOrderSizes,
  forwardedOrderStart,
} from "./order-calls.ts";
import type { PassedSize } from "./passed-sizes.ts";

/** A node answers a wait for news after so long without any. */
export const newsWaitMs = 4000;
const newsRetryMs = 500;
/** Calls that all followers of this node have under way at one other node: replication needs the same link. */
const callsMax = 16;

/** The order of another node. All followers of this node share it, with one wait for its news. */
export class RemoteOrder implements NodeOrder {
  readonly #parts: ClusterParts;
  readonly #nodeId: string;
  readonly #lanes = Array.from({ length: callsMax }, () => new SerialQueue());
  /** Pages that wait for their call, by their questions. */
  readonly #pages = new Map<string, Promise<OrderPage>>();
  readonly #listeners = new Set<() => void>();
  #calls = 0;
  #isListening = false;
  /** True from a wait for news that failed to the next that succeeds. Calls fail at once so long. */
  #isSilent = false;

  constructor(parts: ClusterParts, nodeId: string) {
    this.#parts = parts;
    this.#nodeId = nodeId;
  }

  start(from: StartPoint): Promise<OrderStart> {
    return this.#inLane(() => this.#call(forwardedOrderStart, from));
  }

  page(place: OrderPlace, key: string): Promise<OrderPage> {
    const name = JSON.stringify([place.orderId, place.position, place.prefix, key]);
    return this.#pages.getOrInsertComputed(name, async () => {
      await this.#parts.clock.yield();
      // A later follower may have heard of a commit that this call does not see.
      this.#pages.delete(name);
      return await this.#inLane(() => this.#call(forwardedOrderPage, { ...place, key }));
    });
  }

  sizes(place: OrderPlace, contextIds: readonly string[]): Promise<readonly PassedSize[]> {
    return this.#inLane(() => this.#call(forwardedOrderSizes, { ...place, contextIds }));
  }

  lag(place: OrderPlace): Promise<Lag> {
    return this.#inLane(() => this.#call(forwardedOrderLag, place));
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
      const changes = await this.#call(forwardedOrderNews, known, newsWaitMs).catch((error: unknown) => {
        // An older node answers, if only with a refusal.
        this.#isSilent = !hasReason(error, "FORWARD_UNKNOWN");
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

  #inLane<Output>(call: () => Promise<Output>): Promise<Output> {
    this.#calls += 1;
    const lane = this.#lanes.find(({ isIdle }) => isIdle) ?? this.#lanes[this.#calls % callsMax];
    assert(lane !== undefined, "there are callsMax lanes");
    return lane.run(call);
  }

  async #call<Input, Output>(call: AskedCall<Input, Output>, input: Input, waitMs = 0): Promise<Output> {
    const { relays, view, timing } = this.#parts;
    if (!view.isAlive(this.#nodeId) || (this.#isSilent && waitMs === 0))
      throw refused("HOME_UNREACHABLE", `node ${view.nameOf(this.#nodeId)} does not answer`);
    const request = { hops: 1, method: call.method, body: call.encode(input) };
    const options = { timeoutMs: timing.listMs + waitMs };
    return call.decodeAnswer((await relays.call(this.#nodeId, "forward", request, options)).body);
  }
}
