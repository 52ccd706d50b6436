/** A person's copy from executables on PostgreSQL and in a cluster. */

import { setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";
import { copyBesideNeighbour } from "../copying.ts";

setDefaultTimeout(8 * patienceMs);

releaseTest.skipIf(lacksPostgres)(
  "another server on the database makes the copy (needs postgres)",
  async () => {
    await using postgres = await startPostgres();
    const flags = ["--store", await postgres.newDatabase()];
    await using first = await startServerProcess({ flags });
    await using second = await startServerProcess({
      flags: [...flags, "--key-file", `${first.data}/node.key`],
    });
    await copyBesideNeighbour(
      first.url,
      createLedgerClient({ url: first.url }),
      createLedgerClient({ url: second.url }),
    );
  },
);

test("another node of a cluster makes the copy", async () => {
  const flags = ["--gossip", "127.0.0.1:0", "--gossip-timing", "local", "--node-name"];
  await using first = await startServerProcess({ flags: [...flags, "a"] });
  const seed = /gossip +(\S+) /.exec(first.stdout())?.[1] ?? "";
  await using second = await startServerProcess({ flags: [...flags, "b", "--join", seed] });
  const [writer, reader] = [createLedgerClient({ url: first.url }), createLedgerClient({ url: second.url })];
  for (const client of [writer, reader])
    await until("both have it", () => client.append("ready", "k", "v", { minCopies: 2 }));
  await copyBesideNeighbour(first.url, writer, reader);
});
