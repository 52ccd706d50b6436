import { appendMany } from "../../support/ledger-world.ts";
import { ClusterWorld } from "./cluster-world.ts";

/** A context of 3 entries, of which the second holder has 2 and the third none yet. */
export async function lagging(nodes: number = 4): Promise<ClusterWorld> {
  const world = new ClusterWorld({ nodes, holders: 3 });
  await appendMany(world.node(1).local, "c", 2);
  await world.copy(1, 2);
  await appendMany(world.node(1).local, "c", 1);
  return world;
}
