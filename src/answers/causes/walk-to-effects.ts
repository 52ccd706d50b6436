import type { LinkNode } from "./link-node.ts";
import { referenceText } from "../../core/causes.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { causeTerm } from "../../indexes/search/documents/terms.ts";
import type {
  Candidate,
  EntryIndex,
  EntryPlace,
  IndexQuery,
  IndexScope,
} from "../../indexes/search/index-port.ts";
import { wordsOf } from "../../indexes/search/text/words.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { type GraphNode, timeOf, type WalkGraph } from "./walk-graph.ts";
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
  const { graph, reader, index, scope, signal } = parts;
  /** The entries from which the walk goes on. */
  const added: GraphNode[] = [];

  /** Returns undefined for a new node that there is no room for. */
  function add(read: ReadEntry, depth: number): GraphNode | undefined {
    const known = graph.find(read);
    if (known !== undefined || (depth > 0 && graph.room(depth) === 0)) return known;
    const node = graph.add(read, depth);
    if (read.state !== "differs") added.push(node);
    return node;
  }

  /** Links entries of one depth to their effects, the oldest first. A bound keeps the newest. */
  async function expand(group: readonly GraphNode[]): Promise<void> {
    const isWhole = await linkAll(new Map(group.map((node) => [referenceText(node), node])));
    for (const node of group) {
      node.links.reverse();
      if (!(await infer(node)) || !isWhole) graph.cutOff(node);
    }
  }

  /** Links an entry to the messages that follow from it, and to the results of `recall` that have it. Returns false at a bound. */
  async function infer(node: GraphNode): Promise<boolean> {
    const { inference } = reader;
    if (inference === undefined) return true;
    const linkTo = (effects: readonly LinkNode[]): Promise<boolean> =>
      reader.infer(node, effects, (read) => add(read, node.depth + 1));
    if (!(await linkTo(node.part?.effects ?? []))) return false;
    const [reference, time] = [referenceText(node), timeOf(node)];
    const required = [...new Set(wordsOf(`${reference} ${time}`))].map((word) => [word]);
    const recallsAround = inference.recallFinder(reference, time);
    return await visit(required, async (candidates) => {
      for (const candidate of candidates) if (!(await linkTo(await recallsAround(candidate)))) return false;
      return true;
    });
  }

  /** Returns false at a bound. */
  async function linkAll(group: ReadonlyMap<string, GraphNode>): Promise<boolean> {
    return await visit([[...group.keys()].map(causeTerm)], async (candidates) => {
      const reads = await inLanes(candidates, lanesMax, (each) => reader.at(each));
      return reads.every((read) => typeof read === "string" || link(group, read));
    });
  }

  /** Passes the candidates to `check` a few at a time, the newest first. Returns false at a bound, or as soon as `check` does. */
  async function visit(
    required: IndexQuery["required"],
    check: (candidates: readonly Candidate[]) => Promise<boolean>,
  ): Promise<boolean> {
    const query = { ...scope, required, limit: pageMax, fromMs: undefined, throughMs: undefined };
    for (let before: EntryPlace | undefined; !graph.hasReadEnough;) {
      const { candidates, gaps } = await index.find(
        { ...query, ranking: { kind: "newest", before } },
        signal,
      );
      for (const gap of gaps) graph.addGap(gap);
      for (let at = 0; at < candidates.length; at += lanesMax)
        if (graph.hasReadEnough || !(await check(candidates.slice(at, at + lanesMax)))) return false;
      if (candidates.length < pageMax) return true;
      before = candidates.at(-1);
    }
    return false;
  }

  /** Returns false if there is no room for the effect. */
  function link(group: ReadonlyMap<string, GraphNode>, effect: ReadEntry): boolean {
    for (const named of effect.causes) {
      const cause = group.get(referenceText(named));
      if (cause === undefined) continue;
      const state = sameBytes(named.contentHash, cause.contentHash) ? "stored" : "differs";
      const node = add({ ...effect, state }, cause.depth + 1);
      if (node === undefined) return false;
      if (cause.links.at(-1) !== node.position) cause.links.push(node.position);
    }
    return true;
  }

  add(first, 0);
  while (added.length > 0) {
    const level = added.splice(0);
    for (let at = 0; at < level.length; at += groupMax) await expand(level.slice(at, at + groupMax));
  }
}
