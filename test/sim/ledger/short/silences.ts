import type { SimulatedNode } from "../node.ts";
import type { World } from "../world.ts";

const kinds = [
  "crash",
  "pause",
  "pause",
  "isolate",
  "mute",
  "deafen",
  "link",
  "split",
  "split",
  "calls",
  "split-calls",
] as const;

/** Makes a node, or a side of the cluster, silent for a while. Gossip takes seconds to notice, and never does if only calls are cut. */
export function silence(world: World, forMs: number): void {
  const { random, time, network, trace } = world;
  const present = world.present();
  const kind = random.pick(kinds);
  const count = kind === "split" || kind === "split-calls" ? Math.ceil(present.length / 2) : 1;
  const chosen = random.distinct(count, present.length);
  const side = present.filter((_, index) => chosen.includes(index));
  const others = present.filter((node) => !side.includes(node));
  trace.note(time.nowMs, kind, side.map(({ machine }) => machine).join(), forMs);
  const cut = (from: SimulatedNode, to: SimulatedNode): void => {
    if (kind === "calls" || kind === "split-calls") time.after(forMs, network.cut(from.nodeId, to.nodeId));
    else world.cut(from, to, forMs);
  };
  for (const node of side) {
    if (kind === "crash") crashFor(world, node, forMs);
    else if (kind === "pause") {
      if (node.running !== undefined) node.hold(forMs);
    } else
      for (const other of kind === "link" && others.length > 0 ? [random.pick(others)] : others) {
        if (kind !== "deafen") cut(node, other);
        if (kind !== "mute") cut(other, node);
      }
  }
}

export function crashFor({ time, trace }: World, node: SimulatedNode, forMs: number): void {
  if (node.running === undefined) return;
  trace.note(time.nowMs, "down", node.machine, forMs);
  node.crash();
  time.after(forMs, () => {
    if (node.running === undefined && !node.isGone) void node.start();
  });
}

/** Puts a new node on the same side of every cut as `neighbour`, for at most `forMs`. Only that side hears of it. */
export function placeBeside(
  world: World,
  node: SimulatedNode,
  neighbour: SimulatedNode,
  forMs: number,
): void {
  for (const other of world.present()) {
    if (world.network.isCut(neighbour.nodeId, other.nodeId)) world.cut(node, other, forMs);
    if (world.network.isCut(other.nodeId, neighbour.nodeId)) world.cut(other, node, forMs);
  }
}
