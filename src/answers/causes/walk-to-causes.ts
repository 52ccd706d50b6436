import { type Cause, causesText, parseCauses } from "../../core/causes.ts";
import { causesBytes } from "../../core/check-causes.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { GraphNode, WalkGraph } from "./walk-graph.ts";
import { lanesMax, type ReadEntry, type WalkReader } from "./walk-reader.ts";

/** An entry of the graph whose causes are still to be followed. */
interface Open {
  readonly node: GraphNode;
  /** As they are stored. Parsed, they would take many times the memory that is counted for them. */
  readonly causes: string;
}

/** Adds an entry and its causes to the graph, the nearest first. */
export async function walkToCauses(graph: WalkGraph, reader: WalkReader, first: ReadEntry): Promise<void> {
  /** By the line that names them: after a restore, entries with different hashes can have had the same place. */
  const nodes = new Map<string, GraphNode | undefined>();
  const next: Open[] = [];

  /** Returns undefined for a new node that there is no room for. */
  function add(read: ReadEntry, depth: number, hasRoom = true): GraphNode | undefined {
    const known = graph.find(read);
    if (known !== undefined || !hasRoom) return known;
    const node = graph.add(read, depth);
    graph.keep(causesBytes(read.causes));
    if (read.causes.length > 0 || read.part) next.push({ node, causes: causesText(read.causes) });
    return node;
  }

  async function expand(group: readonly Open[], depth: number): Promise<void> {
    const named = group.map(({ node, causes }) => ({
      node,
      lines: new Set(causes.split("\n").filter(Boolean)),
    }));
    const unread = [...new Set(named.flatMap(({ lines }) => [...lines]))].filter((line) => !nodes.has(line));
    while (unread.length > 0 && graph.room(depth) > 0) {
      const causes = unread.splice(0, Math.min(lanesMax, graph.room(depth))).flatMap(parseCauses);
      for (const read of await inLanes(causes, lanesMax, (cause) => readCause(reader, cause)))
        nodes.set(causesText([read]), add(read, depth));
    }
    for (const { node, lines } of named)
      for (const line of lines) {
        const linked = nodes.get(line);
        if (linked !== undefined) node.links.push(linked.position);
        else if (!node.more) graph.cutOff(node);
      }
    for (const { node } of group) {
      const { causes = [], recalled = [] } = node.part ?? {};
      if (
        !(await reader.infer(node, [...causes, ...recalled], (read) =>
          add(read, depth, graph.room(depth) > 0),
        ))
      )
        graph.cutOff(node);
    }
  }

  nodes.set(causesText([first]), add(first, 0));
  for (let depth = 1; next.length > 0; depth += 1) {
    const level = next.splice(0);
    for (let at = 0; at < level.length; at += lanesMax) {
      await expand(level.slice(at, at + lanesMax), depth);
      await reader.pause();
    }
  }
}

async function readCause(reader: WalkReader, cause: Cause): Promise<ReadEntry> {
  const read = await reader.at(cause);
  if (typeof read !== "string" && sameBytes(read.contentHash, cause.contentHash)) return read;
  return { ...cause, state: typeof read === "string" ? read : "differs", summary: undefined, causes: [] };
}
