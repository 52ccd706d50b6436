import { referenceText } from "../core/causes.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { causeTerm } from "../search/documents/terms.ts";
import type { EntryIndex, EntryPlace, IndexScope } from "../search/index-port.ts";
import { inLanes } from "../system/in-lanes.ts";
import type { GraphNode, WalkGraph } from "./walk-graph.ts";
import { lanesMax, type ReadEntry, type WalkReader } from "./walk-reader.ts";

export interface EffectsParts {
  readonly graph: WalkGraph;
  readonly reader: WalkReader;
  readonly index: EntryIndex;
  /** All contexts that the caller may read. */
  readonly scope: IndexScope;
  readonly signal: AbortSignal;
}

/** Entries whose effects one question to the index asks for, and the candidates of one answer. */
const groupMax = 64;
const pageMax = 500;

/** Adds an entry and its effects to the graph, the nearest first. The index only names candidates: each is read, and its links checked. */
export async function walkToEffects(parts: EffectsParts, first: ReadEntry): Promise<void> {
  const walk = new EffectsWalk(parts);
  let level = [parts.graph.add(first, 0)];
  while (level.length > 0) {
    for (let at = 0; at < level.length; at += groupMax) await walk.expand(level.slice(at, at + groupMax));
    level = walk.added.splice(0);
  }
}

class EffectsWalk {
  /** The entries from which the walk goes on. */
  readonly added: GraphNode[] = [];
  readonly #parts: EffectsParts;
  /** An entry with a right link and one that differs has a node for each state. */
  readonly #nodes = new Map<string, GraphNode>();

  constructor(parts: EffectsParts) {
    this.#parts = parts;
  }

  /** Links entries of one depth to their effects, the oldest first. A bound keeps the newest. */
  async expand(group: readonly GraphNode[]): Promise<void> {
    const isWhole = await this.#linkAll(new Map(group.map((node) => [referenceText(node), node])));
    for (const node of group) {
      node.links.reverse();
      if (!isWhole) this.#parts.graph.cutOff(node);
    }
  }

  /** Returns false at a bound. */
  async #linkAll(group: ReadonlyMap<string, GraphNode>): Promise<boolean> {
    const { graph, reader, index, scope, signal } = this.#parts;
    const query = { ...scope, required: [[...group.keys()].map(causeTerm)], limit: pageMax };
    const anyTime = { fromMs: undefined, throughMs: undefined };
    for (let before: EntryPlace | undefined; !graph.hasReadEnough;) {
      const ranking = { kind: "newest", before } as const;
      const { candidates, gaps } = await index.find({ ...query, ...anyTime, ranking }, signal);
      for (const gap of gaps) graph.addGap(gap);
      for (let at = 0; at < candidates.length; at += lanesMax) {
        if (graph.hasReadEnough) return false;
        const reads = await inLanes(candidates.slice(at, at + lanesMax), lanesMax, (each) => reader.at(each));
        if (!reads.every((read) => typeof read === "string" || this.#link(group, read))) return false;
      }
      if (candidates.length < pageMax) return true;
      before = candidates.at(-1);
    }
    return false;
  }

  /** Returns false if there is no room for the effect. */
  #link(group: ReadonlyMap<string, GraphNode>, effect: ReadEntry): boolean {
    const { graph } = this.#parts;
    for (const named of effect.causes) {
      const cause = group.get(referenceText(named));
      if (cause === undefined) continue;
      const state = sameBytes(named.contentHash, cause.contentHash) ? "stored" : "differs";
      const name = `${state} ${referenceText(effect)}`;
      let node = this.#nodes.get(name);
      if (node === undefined) {
        if (graph.room(cause.depth + 1) === 0) return false;
        node = graph.add({ ...effect, state }, cause.depth + 1);
        this.#nodes.set(name, node);
        if (state === "stored") this.added.push(node);
      }
      if (cause.links.at(-1) !== node.position) cause.links.push(node.position);
    }
    return true;
  }
}
