/**
 * Random graphs as data, which graph.ts and graph.py build. A graph's results depend only on its input, never on timing.
 *
 * @module
 */

import type { SeededRandom } from "../../../../src/server/demo/random.ts";

const parallelActions = ["say", "say", "note", "archive", "ask", "retry"] as const;
/** A node that runs at the same time would race with these. */
const exclusiveActions = ["edit", "edit", "remove", "trim", "fail"] as const;
const depthMax = 2;
const tasksMax = 9;

export type Action = (typeof parallelActions | typeof exclusiveActions)[number] | "handOver";

export type NodePlan =
  | { readonly name: string; readonly action: Action }
  /** A wrapped subgraph is called by a function, which returns only its last message. */
  | { readonly name: string; readonly subgraph: GraphPlan; readonly isWrapped: boolean };

/** The nodes of one superstep. */
export interface StagePlan {
  readonly nodes: readonly NodePlan[];
  /** The number of `Send` packets with the state that each node gets. With 0, edges lead to the nodes. */
  readonly sends: number;
}

export interface GraphPlan {
  readonly stages: readonly StagePlan[];
  /** Above 0, the messages are a `DeltaChannel`. */
  readonly snapshotFrequency: number;
  /** A subgraph with `checkpointer=True`. */
  readonly keepsState: boolean;
}

interface Position {
  readonly name: string;
  readonly depth: number;
  readonly isParallel: boolean;
}

/** Returns a graph with at least one subgraph. */
export function randomGraph(random: SeededRandom, hasDeltaChannels: boolean): GraphPlan {
  function graphAt(position: Position): GraphPlan {
    const { name, depth, isParallel } = position;
    const length = depth === 0 ? random.integer(1, 3) : random.integer(1, 2);
    const stages: StagePlan[] = [];
    for (let at = 0; at < length; at += 1)
      stages.push(stageAt({ ...position, name: `${name}${at}` }, stages));
    const isLoneSubgraph = depth > 0 && !isParallel;
    if (isLoneSubgraph && random.chance(0.3))
      stages.push({ nodes: [{ name: `${name}${length}`, action: "handOver" }], sends: 0 });
    return {
      stages,
      snapshotFrequency: hasDeltaChannels && random.chance(0.6) ? random.pick([2, 5, 1000]) : 0,
      keepsState: isLoneSubgraph && random.chance(0.3),
    };
  }

  function stageAt({ name, depth, isParallel }: Position, earlier: readonly StagePlan[]): StagePlan {
    const names = random.chance(0.25) ? [`${name}a`, `${name}b`] : [`${name}a`];
    const sends = random.chance(0.25) ? random.integer(1, 2) : 0;
    // Each task of the stage before sends packets of its own.
    const senders = earlier.reduce((tasks, stage) => Math.max(tasks * stage.sends, 1), 1);
    const inner = { depth, isParallel: isParallel || names.length > 1 || senders * sends > 1 };
    return { nodes: names.map((each) => nodeAt({ ...inner, name: each })), sends };
  }

  function nodeAt({ name, depth, isParallel }: Position): NodePlan {
    if (depth < depthMax && random.chance(0.4)) {
      const subgraph = graphAt({ name, depth: depth + 1, isParallel });
      return { name, subgraph, isWrapped: random.chance(0.25) };
    }
    return { name, action: random.pick([...parallelActions, ...(isParallel ? [] : exclusiveActions)]) };
  }

  for (;;) {
    const graph = graphAt({ name: "n", depth: 0, isParallel: false });
    const hasSubgraph = graph.stages.some(({ nodes }) => nodes.some((node) => "subgraph" in node));
    if (hasSubgraph && countTasks(graph) <= tasksMax) return graph;
  }
}

/**
 * Removes two features whose results a crash changes, on any saver. LangGraph skips a subgraph that keeps its state if the crash came
 * before its first checkpoint of the turn. An edit in place inside a wrapped subgraph reaches the parent through memory alone.
 */
export function crashSafe(graph: GraphPlan, isWrapped = false): GraphPlan {
  function safeNode(node: NodePlan): NodePlan {
    if ("subgraph" in node)
      return { ...node, subgraph: crashSafe(node.subgraph, isWrapped || node.isWrapped) };
    return isWrapped && node.action === "edit" ? { ...node, action: "say" } : node;
  }
  const stages = graph.stages.map((stage) => ({ ...stage, nodes: stage.nodes.map(safeNode) }));
  return { ...graph, stages, keepsState: false };
}

export function usesDeltaChannel(graph: GraphPlan): boolean {
  return graphsIn(graph).some(({ snapshotFrequency }) => snapshotFrequency > 0);
}

export function hasKeptState(graph: GraphPlan): boolean {
  return graphsIn(graph).some(({ keepsState }) => keepsState);
}

/** Tells if a subgraph of a subgraph hands over to its parent. */
function hasNestedHandOver(graph: GraphPlan): boolean {
  return subgraphsOf(graph).flatMap(subgraphsOf).flatMap(graphsIn).some(handsOver);
}

/** In JavaScript, the root may get no write after a nested hand-over, or after one from a subgraph that keeps its state. */
export function mayLoseHandOver(graph: GraphPlan): boolean {
  return hasNestedHandOver(graph) || subgraphsOf(graph).some((each) => each.keepsState && handsOver(each));
}

function handsOver(graph: GraphPlan): boolean {
  return nodesOf(graph).some((node) => "action" in node && node.action === "handOver");
}

/** Returns the graph, and its subgraphs of any depth. */
function graphsIn(graph: GraphPlan): GraphPlan[] {
  return [graph, ...subgraphsOf(graph).flatMap(graphsIn)];
}

function subgraphsOf(graph: GraphPlan): GraphPlan[] {
  return nodesOf(graph).flatMap((node) => ("subgraph" in node ? [node.subgraph] : []));
}

function nodesOf({ stages }: GraphPlan): NodePlan[] {
  return stages.flatMap(({ nodes }) => nodes);
}

function countTasks({ stages }: GraphPlan): number {
  let count = 0;
  for (const { nodes, sends } of stages)
    for (const node of nodes)
      count += Math.max(sends, 1) * (1 + ("subgraph" in node ? countTasks(node.subgraph) : 0));
  return count;
}
