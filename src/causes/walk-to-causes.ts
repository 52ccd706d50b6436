import { type Cause, causesText } from "../core/causes.ts";
import { causesBytes } from "../core/check-causes.ts";
import { sameBytes } from "../core/same-bytes.ts";
import type { GraphNode, WalkGraph } from "./walk-graph.ts";
import { lanesMax, type ReadEntry, type WalkReader } from "./walk-reader.ts";

/** An entry of the graph whose causes are still to be followed. */
interface Open {
  readonly node: GraphNode;
  readonly causes: readonly Cause[];
}

/** Adds an entry and its causes to the graph, the nearest first. */
export async function walkToCauses(graph: WalkGraph, reader: WalkReader, first: ReadEntry): Promise<void> {
  const nodes = new Map<string, GraphNode>();
  const add = (read: ReadEntry, depth: number): Open => {
    const node = graph.add(read, depth);
    graph.keep(causesBytes(read.causes));
    nodes.set(nameOf(read), node);
    return { node, causes: read.causes };
  };
  let level = [add(first, 0)];
  for (let depth = 1; level.length > 0; depth += 1) {
    const named = new Map(level.flatMap(({ causes }) => causes.map((cause) => [nameOf(cause), cause])));
    const unread = [...named].filter(([name]) => !nodes.has(name)).map(([, cause]) => cause);
    const next: Open[] = [];
    while (next.length < unread.length && graph.room(depth) > 0) {
      const causes = unread.slice(next.length, next.length + Math.min(lanesMax, graph.room(depth)));
      for (const read of await Promise.all(causes.map((cause) => readCause(reader, cause))))
        next.push(add(read, depth));
    }
    for (const { node, causes } of level)
      for (const name of new Set(causes.map(nameOf))) {
        const linked = nodes.get(name);
        if (linked === undefined) graph.cutOff(node);
        else node.links.push(linked.position);
      }
    level = next;
  }
}

/** After a restore, entries with different hashes can have had the same place. */
function nameOf(cause: Cause): string {
  return causesText([cause]);
}

async function readCause(reader: WalkReader, cause: Cause): Promise<ReadEntry> {
  const read = await reader.at(cause);
  if (typeof read !== "string" && sameBytes(read.contentHash, cause.contentHash)) return read;
  return { ...cause, state: typeof read === "string" ? read : "differs", summary: undefined, causes: [] };
}
