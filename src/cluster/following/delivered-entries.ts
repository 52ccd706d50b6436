/**
 * Tells the entries that a follower has had through the order of one node where it meets them in the order of another.
 *
 * A follower has every entry up to its position in each order. So it has an entry if some node had the entry at the follower's position
 * there, which that node can look up near the position. An entry that is newer than a mark's `newestMs` needs no question.
 *
 * @module
 */

import type { FollowedNode } from "./followed-node.ts";
import { type PassedSize, unknownSize } from "./passed-sizes.ts";

/** What a follower has of one context. */
export interface Delivered {
  /** It has the entries up to this sequence. */
  through: number;
  /** The largest `through` that it had before a reset. */
  beforeResets: number;
  /** The time of the entry at `through`, if the follower has met it. */
  throughNs: bigint | undefined;
  /** Nodes that could not say if it has more, with their `newestMs`. */
  readonly doubts: readonly { readonly node: FollowedNode; readonly newestMs: number }[];
}

/** What one node has answered. */
interface Answer {
  readonly node: FollowedNode;
  readonly size: PassedSize;
}

/** Contexts in each of two generations. Forgetting one costs a question. */
const rememberedMax = 1024;

export class DeliveredEntries {
  readonly #nodes: () => readonly FollowedNode[];
  readonly #prefix: string;
  #recent = new Map<string, Delivered>();
  #older = new Map<string, Delivered>();
  /** Answers for the current page. They hold for other orders only once the follower has reached the context's item in the page. */
  readonly #learned = new Map<string, Delivered>();

  constructor(nodes: () => readonly FollowedNode[], prefix: string) {
    this.#nodes = nodes;
    this.#prefix = prefix;
  }

  /** Returns what the follower has of a context at its item in the current page; undefined if the context was not learned. */
  reached(contextId: string): Delivered | undefined {
    const learned = this.#learned.get(contextId);
    if (learned !== undefined) this.#recent.set(contextId, learned);
    return learned ?? this.#known(contextId);
  }

  /** Forgets everything: a node has another order. */
  clear(): void {
    this.#recent.clear();
    this.#older.clear();
  }

  /**
   * Learns the contexts of a page of `source`. `oldestMs` has the time of the oldest entry of each, 0 if that is
   * unknown.
   */
  async learn(source: FollowedNode, oldestMs: ReadonlyMap<string, number>): Promise<void> {
    this.#learned.clear();
    if (this.#recent.size >= rememberedMax) {
      this.#older = this.#recent;
      this.#recent = new Map();
    }
    const unknown = new Map<string, number>();
    for (const [contextId, timeMs] of oldestMs) {
      const known = this.#known(contextId);
      if (known === undefined) unknown.set(contextId, timeMs);
      else this.#recent.set(contextId, known);
    }
    const answers = await this.#ask(source, unknown);
    for (const contextId of unknown.keys()) {
      const told = answers.get(contextId) ?? [];
      const through = Math.max(0, ...told.map(({ size }) => size.least));
      const doubts = told
        .filter(({ size }) => size.most > through)
        .map(({ node }) => ({ node, newestMs: node.newestMs }));
      this.#learned.set(contextId, { through, beforeResets: 0, throughNs: undefined, doubts });
    }
  }

  /** Returns by context the other nodes in whose orders the follower has passed so many entries. */
  async alsoPassed(
    source: FollowedNode,
    sizes: ReadonlyMap<string, number>,
  ): Promise<Map<string, FollowedNode[]>> {
    const answers = await this.#ask(source, new Map([...sizes.keys()].map((contextId) => [contextId, 0])));
    const enough = (contextId: string, wanted: number): FollowedNode[] =>
      (answers.get(contextId) ?? []).filter(({ size }) => size.least >= wanted).map(({ node }) => node);
    return new Map([...sizes].map(([contextId, wanted]) => [contextId, enough(contextId, wanted)]));
  }

  #known(contextId: string): Delivered | undefined {
    return this.#recent.get(contextId) ?? this.#older.get(contextId);
  }

  async #ask(source: FollowedNode, oldestMs: ReadonlyMap<string, number>): Promise<Map<string, Answer[]>> {
    const answers = new Map<string, Answer[]>();
    const others = this.#nodes().filter((node) => node !== source && node.mark.position > 0);
    const asking = others.map(async (node) => {
      const contextIds = [...oldestMs].filter(([, timeMs]) => timeMs <= node.newestMs).map(([id]) => id);
      const sizes = contextIds.length === 0 ? [] : await this.#sizesAt(node, contextIds);
      for (const [index, contextId] of contextIds.entries())
        answers.getOrInsert(contextId, []).push({ node, size: sizes[index] ?? unknownSize });
    });
    await Promise.all(asking);
    return answers;
  }

  /** Returns none if the node does not answer. */
  async #sizesAt(node: FollowedNode, contextIds: readonly string[]): Promise<readonly PassedSize[]> {
    if (node.link === undefined || !node.isStarted) return [];
    return await node.link.order.sizes(node.place(this.#prefix), contextIds).catch(() => {
      node.failed(0);
      return [];
    });
  }
}
