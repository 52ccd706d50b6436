import type { SimulatedNode } from "./node.ts";
import type { World } from "./world.ts";

/** How often a node that is to leave looks whether it can. */
const askMs = 500;

/** Nodes that were told to leave. Each goes once it has handed over its contexts. */
export class Departures {
  readonly #world: World;
  readonly #leaving = new Set<SimulatedNode>();

  constructor(world: World) {
    this.#world = world;
  }

  /** How many have not left yet. */
  get pending(): number {
    return this.#leaving.size;
  }

  begin(node: SimulatedNode): void {
    this.#leaving.add(node);
    node.isLeaving = true;
    this.#leaveOnceHandedOver(node);
  }

  #leaveOnceHandedOver(node: SimulatedNode): void {
    const { membership, time } = this.#world;
    time.after(askMs, () => {
      if (!this.#leaving.has(node)) return;
      // A process that ends answers nothing any more.
      this.#leaveOnceHandedOver(node);
      const life = node.running;
      const leave = (isOver: boolean): void => {
        if (!isOver || node.running !== life || !this.#leaving.delete(node)) return;
        node.isGone = true;
        membership.leave(node.machine);
        time.after(1000, () => node.crash());
      };
      node.isHandedOver().then(leave, () => {});
    });
  }

  /** Tells who could not leave in all the time there was. */
  check(violated: (text: string) => void): void {
    for (const { machine } of this.#leaving)
      violated(`leave: machine ${machine} still has contexts to hand over`);
  }
}
