import { stateCodes } from "../../../src/cluster/swim/member-table.ts";
import type { Swim } from "../../../src/cluster/swim/swim.ts";
import type { Alive } from "../../../src/cluster/swim/wire/messages.ts";

/** Takes members for alive without telling anybody, as after a long quiet time together. Before `start`, if at all. */
export function preload(swim: Swim, members: Iterable<Alive>): void {
  const { table, nowMs, self } = swim.node;
  for (const { node, incarnation, address, port, meta, versions } of members) {
    if (node === self.name) continue;
    const slot = table.insert(node, nowMs, true);
    table.setProfile(slot, table.names.profile(slot, { endpoint: { address, port }, meta, versions }));
    table.setState(slot, stateCodes.alive, incarnation, nowMs);
  }
}
