/**
 * Servers of a released version are replaced one at a time, under load.
 *
 * @module
 */

import { NewestReads } from "../trials/check/newest-reads.ts";
import type { Fault } from "./faults.ts";
import { sharedContexts } from "./load.ts";
import { progress, type Round } from "./round.ts";
import type { Server } from "./server.ts";

/** How long each mix of versions takes appends. */
const mixMs = 1000;

/** Each round after the first begins by going back to the released version. */
export function upgradeFrom(executable: string): Fault {
  const newestReads = new NewestReads();
  const replaceAndRead = async (round: Round, server: Server, next: string | undefined): Promise<void> => {
    await replace(round, server, next);
    const urls = round.world.servers.map(({ running }) => running.process.url);
    const wrong = await newestReads.check(urls, sharedContexts);
    if (wrong.length > 0) throw new Error(`Reads of the newest entries were wrong:\n${wrong.join("\n")}`);
  };
  return {
    name: "upgrade",
    firstExecutable: executable,
    async strike(round) {
      const { servers } = round.world;
      if (round.number > 1) for (const server of servers) await replaceAndRead(round, server, executable);
      for (const [index, server] of servers.entries()) {
        // The released version must also start on the migrated database.
        if (index > 0) await replaceAndRead(round, server, executable);
        await replaceAndRead(round, server, undefined);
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
