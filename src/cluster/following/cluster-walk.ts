/**
 * Follows a cluster: the commit orders of all its nodes, with the copies that they store.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import type {
  FollowEvent,
  FollowNews,
  FollowRequest,
  OrderWalk,
  WalkStep,
} from "../../record/ledger/order/follow-port.ts";
import { OrderCursors } from "../../record/ledger/order/order-cursor.ts";
import { orderReplaced } from "../../record/ledger/order/store-walk.ts";
import { DeliveredEntries } from "./delivered-entries.ts";
import { FollowedNode, type NodeLink } from "./followed-node.ts";
import type { StartPoint } from "./node-order.ts";
import { PagePasser, type PasserParts } from "./page-passer.ts";

export interface WalkParts extends Pick<PasserParts, "clock" | "leaders"> {
  /** Returns the nodes of the roster by their short ids, this one first. Throws UNAVAILABLE while the node is in no cluster. */
  readonly links: () => ReadonlyMap<string, NodeLink>;
}

/** A node is read after so long without news. */
const pollMs = 5000;
/** The roster is compared after so long, and a failed or stalled node is tried again. */
const retryMs = 500;
/** A node that is not on the roster leaves the cursor once its newest entry is so old: this node may not have heard of it yet. */
const departedMs = 600_000;
/** Marks of such nodes that are kept. Every event carries them, and a caller can invent any number. */
const departedMax = 32;

export class ClusterWalk implements OrderWalk {
  readonly #parts: WalkParts;
  readonly #request: FollowRequest;
  readonly #prefix: string;
  readonly #cursors: OrderCursors;
  readonly #delivered: DeliveredEntries;
  readonly #passer: PagePasser;
  /** Earlier nodes are read to their ends before later ones, so that they can say what the follower has. */
  #nodes: FollowedNode[];
  /** The index of the node whose turn is next. */
  #turn = 0;
  #events: FollowEvent[] = [];
  #listener: (() => void) | undefined;
  readonly #subscriptions = new Map<FollowedNode, () => void>();

  private constructor(parts: WalkParts, request: FollowRequest) {
    const { prefix, after, afterField } = request;
    const nodes = (): readonly FollowedNode[] => this.#nodes;
    this.#parts = parts;
    this.#request = request;
    this.#prefix = request.readable?.prefix ?? prefix;
    this.#cursors = new OrderCursors(prefix);
    const marks = after === "" || after === "now" ? [] : this.#cursors.parse(after, afterField);
    this.#nodes = marks.map((mark) => new FollowedNode(mark));
    this.#delivered = new DeliveredEntries(nodes, this.#prefix);
    const emit = (news: FollowNews): void => this.#emit(news);
    this.#passer = new PagePasser({ ...parts, request, nodes, emit, delivered: this.#delivered });
  }

  /** Rejects with LedgerError. */
  static async begin(parts: WalkParts, request: FollowRequest): Promise<ClusterWalk> {
    const walk = new ClusterWalk(parts, request);
    await walk.#begin();
    return walk;
  }

  get cursor(): string {
    // Only the beginning leaves events to the next step: the follower has not been told of them yet.
    return this.#events.length > 0 ? this.#request.after : this.#format();
  }

  get hasCaughtUp(): boolean {
    return this.#nodes.every(({ hasCaughtUp }) => hasCaughtUp);
  }

  onNews(listener: () => void): () => void {
    this.#listener = listener;
    this.#subscribe();
    return () => {
      this.#listener = undefined;
      this.#subscribe();
    };
  }

  async step(): Promise<WalkStep> {
    this.#compareRoster();
    const node = this.#nextNode();
    if (node === undefined) this.#dropDeparted();
    else await this.#read(node);
    const events = this.#events;
    this.#events = [];
    return { events, restMs: node === undefined ? retryMs : 0 };
  }

  async #begin(): Promise<void> {
    const links = this.#parts.links();
    const { after } = this.#request;
    const isForeign = this.#nodes.length > 0 && !this.#nodes.some(({ mark }) => links.has(mark.nodeId));
    this.#nodes = isForeign ? [] : withFewDeparted(this.#nodes, links);
    this.#compareRoster();
    if (isForeign) this.#emit(orderReplaced);
    await Promise.all(this.#nodes.map((node) => this.#start(node, after === "now" ? "now" : node.mark)));
  }

  /** Has a node check its mark. */
  async #start(node: FollowedNode, from: StartPoint): Promise<void> {
    const { link } = node;
    if (link === undefined) return;
    const start = await this.#attempt(node, () => link.order.start(from));
    if (start instanceof LedgerError) return;
    node.started(start, this.#timeOfDayMs);
    if (start.isReplaced) {
      this.#delivered.clear();
      this.#emit(orderReplaced);
    }
  }

  async #read(node: FollowedNode): Promise<void> {
    const { link } = node;
    node.hasNews = false;
    if (!node.isStarted) await this.#start(node, node.mark);
    if (link === undefined || !node.isStarted) return;
    const page = await this.#attempt(node, () =>
      link.order.page(node.place(this.#prefix), this.#request.key),
    );
    if (page instanceof LedgerError) return;
    node.end = page.end;
    const passage = await this.#passer.pass(node, page);
    const nowMs = this.#parts.clock.monotonicMs();
    const isHeld = passage === "waits" || passage === "stalled";
    if (!isHeld) node.stall = undefined;
    if (node.mark.position >= node.end) node.hasStaleCommits = false;
    node.dueMs = nowMs + (isHeld ? retryMs : pollMs);
    node.restsUntilMs = passage === "stalled" ? node.dueMs : 0;
    if (node.isBehind) this.#turn = 0;
  }

  async #attempt<Result>(node: FollowedNode, call: () => Promise<Result>): Promise<Result | LedgerError> {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      node.failed(this.#parts.clock.monotonicMs() + retryMs);
      return error;
    }
  }

  #nextNode(): FollowedNode | undefined {
    const nowMs = this.#parts.clock.monotonicMs();
    const inTurn = [...this.#nodes.slice(this.#turn), ...this.#nodes.slice(0, this.#turn)];
    const node = inTurn.find((one) => one.isDue(nowMs));
    this.#turn = node === undefined ? 0 : this.#nodes.indexOf(node) + 1;
    return node;
  }

  /** A node that has joined is read from its beginning. */
  #compareRoster(): void {
    const links = this.#parts.links();
    for (const nodeId of links.keys())
      if (!this.#nodes.some(({ mark }) => mark.nodeId === nodeId))
        this.#nodes.push(FollowedNode.atBeginning(nodeId));
    for (const node of this.#nodes) {
      node.link = links.get(node.mark.nodeId);
      if (node.link === undefined) node.isStarted = false;
    }
    this.#subscribe();
  }

  /** The mark of a node that has left says which entries may come again, until the other orders have been read to their ends. */
  #dropDeparted(): void {
    const isAtEnd = ({ link, isStarted, mark, end }: FollowedNode): boolean =>
      link === undefined || (isStarted && mark.position >= end);
    if (!this.#nodes.every(isAtEnd)) return;
    const oldMs = this.#timeOfDayMs - departedMs;
    this.#nodes = this.#nodes.filter(({ link, mark }) => link !== undefined || mark.newestMs > oldMs);
  }

  #subscribe(): void {
    for (const [node, unsubscribe] of this.#subscriptions) {
      if (this.#listener !== undefined && node.link !== undefined) continue;
      unsubscribe();
      this.#subscriptions.delete(node);
    }
    for (const node of this.#nodes) {
      if (this.#listener === undefined || node.link === undefined || this.#subscriptions.has(node)) continue;
      const told = (): void => {
        node.hasNews = true;
        this.#listener?.();
      };
      this.#subscriptions.set(node, node.link.onNews(told, this.#prefix));
    }
  }

  get #timeOfDayMs(): number {
    return Number(this.#parts.clock.nowNs() / 1_000_000n) + 1;
  }

  #emit(news: FollowNews): void {
    this.#events.push({ news, cursor: this.#format() });
  }

  #format(): string {
    return this.#cursors.format(this.#nodes.map(({ mark }) => mark));
  }
}

/** Keeps the newest marks of nodes that are not on the roster: they announce every repeat that an older mark would. */
function withFewDeparted(
  nodes: readonly FollowedNode[],
  links: ReadonlyMap<string, NodeLink>,
): FollowedNode[] {
  const departed = nodes.filter(({ mark }) => !links.has(mark.nodeId));
  const dropped = new Set(departed.sort((a, b) => b.mark.newestMs - a.mark.newestMs).slice(departedMax));
  return nodes.filter((node) => !dropped.has(node));
}
