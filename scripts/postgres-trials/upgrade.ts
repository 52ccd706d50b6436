/**
 * Servers of a released version are replaced one at a time, under load.
 *
 * @module
 */

import type { Fault } from "./faults.ts";
import { progress, type Round } from "./round.ts";
import type { Server } from "./server.ts";

/** How long each mix of versions takes appends. */
const mixMs = 1000;

/** Each round after the first begins by going back to the released version. */
export function upgradeFrom(executable: string): Fault {
  return {
    name: "upgrade",
    firstExecutable: executable,
    async strike(round) {
      const { servers } = round.world;
      if (round.number > 1) for (const server of servers) await replace(round, server, executable);
      for (const [index, server] of servers.entries()) {
        // The released version must also start on the migrated database.
        if (index > 0) await replace(round, server, executable);
        await replace(round, server, undefined);
      }
    },
  };
}

async function replace(round: Round, server: Server, executable: string | undefined): Promise<void> {
  await server.stop();
  await server.start(executable);
  await progress(round);
  await Bun.sleep(mixMs);
}
