import type { OrderStart } from "../../record/ledger/order/local-order.ts";
import {
  markNumberMax,
  type NodeMark,
  noHashPrefix,
  shortId,
} from "../../record/ledger/order/order-cursor.ts";
import type { NodeOrder, OrderPlace } from "./node-order.ts";

/** How a follower reaches a node of the roster. */
export interface NodeLink {
  readonly name: string;
  readonly order: NodeOrder;
  /** Calls `listener` when the node's order may have grown below `prefix`, until the returned function is called. */
  onNews(listener: () => void, prefix: string): () => void;
}

/** An item of a node's order that cannot be passed yet. */
export interface Stall {
  readonly position: number;
  readonly sinceMs: number;
  /** True once the follower was told of the delay. */
  isTold: boolean;
}

/** Where one follower is in the order of one node, and when it reads on. */
export class FollowedNode {
  mark: NodeMark;
  /** Undefined for a node of the cursor that is not on the roster. */
  link: NodeLink | undefined;
  /** True from the node's check of `mark` until a call fails. */
  isStarted = false;
  /** True if the last call failed. */
  hasFailed = false;
  /** The newest position at the first answer, and at the last. */
  firstEnd: number | undefined;
  end = 0;
  hasNews = true;
  /** The node is read at this time without news, and with news from `restsUntilMs` on. */
  dueMs = 0;
  restsUntilMs = 0;
  stall: Stall | undefined;
  /** True if the node has entries that it does not know to be committed although they are, as after a restart. */
  hasStaleCommits = false;

  constructor(mark: NodeMark) {
    this.mark = mark;
  }

  /** Returns a node at the beginning of its order. */
  static atBeginning(nodeId: string): FollowedNode {
    return new FollowedNode({
      nodeId,
      orderId: shortId(""),
      position: 0,
      hashPrefix: noHashPrefix,
      newestMs: 1,
    });
  }

  get name(): string {
    return this.link?.name ?? this.mark.nodeId;
  }

  /** No entry up to the mark is newer. A server alone does not read the times, so any entry may be among its. */
  get newestMs(): number {
    return this.mark.newestMs === 0 ? Infinity : this.mark.newestMs;
  }

  /** True if the next page can be read at once. */
  get isBehind(): boolean {
    return this.isStarted && this.stall === undefined && this.mark.position < this.end;
  }

  /** A node that does not answer, or whose delay was told, does not keep a follower from being caught up. */
  get hasCaughtUp(): boolean {
    if (this.link === undefined || this.hasFailed || this.stall?.isTold === true) return true;
    return this.firstEnd !== undefined && this.mark.position >= this.firstEnd;
  }

  isDue(nowMs: number): boolean {
    if (this.link === undefined) return false;
    return this.isBehind || nowMs >= this.dueMs || (this.hasNews && nowMs >= this.restsUntilMs);
  }

  place(prefix: string): OrderPlace {
    return { orderId: this.mark.orderId, position: this.mark.position, prefix };
  }

  /** Takes the node's answer to `start`. `nowMs` is the time of day, which stands for the times of entries that were not read. */
  started({ mark, end, isReplaced }: OrderStart, nowMs: number): void {
    const isKnown = mark.position === this.mark.position && this.mark.newestMs > 0;
    const newestMs = mark.position === 0 ? 1 : isKnown ? this.mark.newestMs : nowMs;
    const handled = isReplaced || mark.orderId !== this.mark.orderId ? undefined : this.mark.handled;
    this.mark = { ...mark, nodeId: this.mark.nodeId, newestMs, handled };
    this.isStarted = true;
    this.hasFailed = false;
    this.firstEnd = Math.min(this.firstEnd ?? end, end);
    this.end = end;
  }

  failed(retryAtMs: number): void {
    this.isStarted = false;
    this.hasFailed = true;
    this.dueMs = retryAtMs;
  }

  moveTo(position: number, hashPrefix: Uint8Array, timeMs = 0): void {
    const { nodeId, orderId } = this.mark;
    const newestMs = Math.min(markNumberMax, Math.max(this.mark.newestMs, timeMs));
    const handled = position < (this.mark.handled?.through ?? 0) ? this.mark.handled : undefined;
    this.mark = { nodeId, orderId, position, hashPrefix, newestMs, handled };
  }

  /** Tells if the cursor says that the follower has the entry at a position after the mark. */
  wasHandled(position: number, timeNs: bigint | undefined): boolean {
    const { handled } = this.mark;
    if (handled === undefined || timeNs === undefined) return false;
    return position <= handled.through && timeNs < BigInt(handled.beforeMs) * 1_000_000n;
  }
}
