import { hasBegun } from "../../../../src/cluster/rules/terms.ts";
import { kept } from "../../../cluster/store/cluster-commit.ts";
import { Departures } from "../departures.ts";
import type { SimulatedNode } from "../node.ts";
import type { World } from "../world.ts";
import { placeBeside } from "./silences.ts";

const kinds = ["join", "join-two", "leave", "forget", "replace", "replace"] as const;
/** How often an operator tries `members forget`. */
const forgetMs = 1000;
/** How many nodes a cluster may gain. */
const growthMax = 2;

/** What an operator does to a cluster, at any moment and within the manual's conditions. */
export class RosterChanges {
  readonly departures: Departures;
  readonly #world: World;
  readonly #nodesMax: number;

  constructor(world: World) {
    this.#world = world;
    this.#nodesMax = world.nodes.length + growthMax;
    this.departures = new Departures(world);
  }

  /** Makes one of the changes that are possible now, to any node unless one is `chosen`. New nodes stay on its side of the present cuts for `apartMs`. */
  async next(apartMs: number, chosen?: SimulatedNode): Promise<void> {
    const { random } = this.#world;
    for (let attempt = 0; attempt < 4; attempt++)
      if (await this.#make(random.pick(kinds), apartMs, chosen)) return;
  }

  /** A replacement may have left before anybody heard of it. Its predecessor is then still a dead member, for the operator to forget. */
  forgetPredecessors(): void {
    const { nodes, swim } = this.#world;
    const present = this.#world.present();
    for (const departed of nodes.filter(({ isLeaving, isGone }) => isLeaving && isGone)) {
      const lost = departed.machine;
      if (nodes.some((node) => node !== departed && node.machine === lost))
        for (const { machine } of present) swim.forget(machine, lost);
    }
  }

  async #make(
    kind: (typeof kinds)[number],
    apartMs: number,
    chosen: SimulatedNode | undefined,
  ): Promise<boolean> {
    const world = this.#world;
    const { random, time, trace, rules } = world;
    const staying = world.present().filter(({ isLeaving }) => !isLeaving);
    // If the newest node goes, the roster is an earlier one again, and old marks of being balanced match it.
    const node =
      staying.find((one) => one === chosen) ?? random.pick(random.chance(0.3) ? staying.slice(-1) : staying);
    const start = async (added: SimulatedNode): Promise<void> => {
      placeBeside(world, added, node, apartMs);
      await added.start();
    };
    if (kind === "join" || kind === "join-two") {
      const count = kind === "join" ? 1 : 2;
      if (staying.length + count > this.#nodesMax) return false;
      for (let joined = 0; joined < count; joined++) await start(world.add());
    } else if (kind === "leave") {
      if (staying.length < rules.replicas) return false;
      this.departures.begin(node);
    } else {
      if (staying.length < rules.replicas || !(await this.#mayLose(node))) return false;
      node.isGone = true;
      node.crash();
      if (kind === "replace") await start(world.replace(node));
      else {
        this.#forgetLater(node);
        if (staying.length === rules.replicas) await start(world.add());
      }
    }
    trace.note(time.nowMs, kind, node.machine);
    return true;
  }

  /** True if every context keeps more than half of its replicas without this node, also those that begin from now on. */
  async #mayLose(lost: SimulatedNode): Promise<boolean> {
    const { rules, membership } = this.#world;
    if (rules.writeCopies === "1" || this.departures.pending > 0) return false;
    const present = this.#world.present();
    const left = new Set(present.filter((node) => node !== lost).map(({ nodeId }) => nodeId));
    for (const { machine, disk } of present) {
      const roster = membership.roster(machine);
      if (roster.length < rules.replicas) return false;
      if (roster.some(({ nodeId }) => nodeId !== lost.nodeId && !left.has(nodeId))) return false;
      for (const replica of await kept(disk.contents).replicas("", 10_000)) {
        // A node that has made a copy may be about to count as a replica.
        const holders = [...new Set([...replica.holders, ...(disk === lost.disk ? [lost.nodeId] : [])])];
        const surviving = holders.filter((nodeId) => left.has(nodeId));
        if (hasBegun(replica) && !replica.leaving && surviving.length * 2 <= holders.length) return false;
      }
    }
    return true;
  }

  /** Goes on to the end, since a node that was down can bring the name back. */
  #forgetLater(lost: SimulatedNode): void {
    const { time, random, swim } = this.#world;
    time.after(forgetMs, () => {
      const { machine, running } = random.pick(this.#world.present());
      if (running?.process.isHeld === false) swim.forget(machine, lost.machine);
      this.#forgetLater(lost);
    });
  }
}
