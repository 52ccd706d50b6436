import type { SingleHasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { encodeUtf8 } from "../../core/utf8.ts";

/** The cluster as this node sees it. What it says may change at any time. */
export interface ClusterView {
  readonly selfId: string;
  /** Every node that joined and has not left, dead or alive, this one included. */
  roster(): readonly string[];
  /** True for this node, and for others that answer, as far as anybody knows. */
  isAlive(nodeId: string): boolean;
  /** True for nodes that count as alive, and do not answer this one. A hint that saves waiting: no guarantee may rest on it. */
  isSilent(nodeId: string): boolean;
  /** False for nodes that say they cannot write. */
  canWrite(nodeId: string): boolean;
  /** True for nodes that are about to leave: others are to keep what they keep. */
  isLeaving(nodeId: string): boolean;
  /** True for nodes that said, when they were last heard, that they may keep contexts that no other node keeps. */
  mayKeepAlone(nodeId: string): boolean;
  /**
   * Returns the mark of the roster in which all that a node keeps has found its place, so that each node that keeps any of it with that one
   * has heard of it, as the node said when it was last heard; undefined if it did not.
   */
  placedAmong(nodeId: string): string | undefined;
  /**
   * True for nodes that left, were forgotten or lost their name to another, as far as this one has heard since it started, and for those
   * that nobody has told of since it was first asked about them, ten minutes ago.
   */
  isGone(nodeId: string): boolean;
  /**
   * Nodes that left, or were lost for good, after one of `dead` died, or so shortly before that what both kept may not have found
   * other holders.
   */
  leftWith(dead: readonly string[]): readonly string[];
  /** False before this node has heard from the cluster it belongs to; it must not give entries their place until then. */
  readonly hasExchanged: boolean;
  /** What a node is called, for messages to people. */
  nameOf(nodeId: string): string;
  /** Calls `listener` after each change, until the returned function is called. */
  onChange(listener: () => void): () => void;
}

/** The cluster's rules about copies. */
export interface CopyRules {
  /** Nodes that keep each context, as far as there are so many. */
  readonly replicas: number;
  readonly writeCopies: "1" | "majority" | "all";
}

/**
 * Returns the node that takes the entries of a context: the first of its holders that can. From the only holder nobody can take
 * over: it says itself what keeps it from writing, and finds out when nothing does any more.
 */
export function homeOf(holders: readonly string[], view: ClusterView): string | undefined {
  const onlyHolder = holders.length === 1 ? holders.find((nodeId) => view.isAlive(nodeId)) : undefined;
  return ableHolder(holders, view) ?? onlyHolder;
}

/** Returns the first of some holders that is alive and can write, and stays if any of these does. */
export function ableHolder(holders: readonly string[], view: ClusterView): string | undefined {
  const isAble = (nodeId: string): boolean => view.isAlive(nodeId) && view.canWrite(nodeId);
  return holders.find((nodeId) => isAble(nodeId) && !view.isLeaving(nodeId)) ?? holders.find(isAble);
}

/** Tells if no call can reach a node any more. */
export function isOutOfReach(view: ClusterView, nodeId: string): boolean {
  return !view.isAlive(nodeId) && !view.roster().includes(nodeId) && view.isGone(nodeId);
}

/** Yields those of some nodes, this one excepted, that are alive when their turn comes. */
export function* othersAlive(
  view: Pick<ClusterView, "selfId" | "isAlive" | "roster">,
  nodeIds: Iterable<string> = view.roster(),
): Generator<string, void> {
  for (const nodeId of nodeIds) if (nodeId !== view.selfId && view.isAlive(nodeId)) yield nodeId;
}

/** Like {@link othersAlive}, for a call that any of the nodes can answer: silent ones come last. */
export function othersToTry(view: ClusterView, nodeIds: Iterable<string>): Generator<string, void> {
  const rank = (nodeId: string): number => Number(view.isSilent(nodeId));
  return othersAlive(
    view,
    [...nodeIds].toSorted((a, b) => rank(a) - rank(b)),
  );
}

/** Returns the nodes among which contexts are placed: those of the roster that stay, or all of it if none does. */
export function stayingNodes(view: Pick<ClusterView, "roster" | "isLeaving">): readonly string[] {
  const roster = view.roster();
  const staying = roster.filter((nodeId) => !view.isLeaving(nodeId));
  return staying.length === 0 || staying.length === roster.length ? roster : staying;
}

/** Bytes of a digest that tell two rosters of one cluster apart. */
const markBytes = 4;

/** Every new context needs the mark, and a roster is the same array until it changes. */
const marks = new WeakMap<readonly string[], string>();

/** Returns a short name of a set of nodes, the same for the same nodes in any order: 8 hexadecimal digits. */
export function rosterMark(nodeIds: readonly string[], hasher: SingleHasher): string {
  return marks.getOrInsertComputed(nodeIds, () => {
    const all = encodeUtf8(nodeIds.toSorted().join(" "));
    return hex(hasher.sha256(all).subarray(0, markBytes));
  });
}
