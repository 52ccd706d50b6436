import { describe } from "bun:test";
import { outputOf } from "../../scripts/steps/run.ts";
import { versionsOfTier, versionsSince } from "../released/releases.ts";
import { testServedLedger } from "../released/served-ledger.ts";
import { postgresPrograms } from "../support/postgres-server.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("databases of releases", (server) => {
  describe.each(versionsOfTier(versionsSince("0.2.0")))("the dump of %s", (version) => {
    testServedLedger(version, {
      part: "postgres",
      async open(folder) {
        const url = await server().newDatabase();
        await outputOf([
          `${postgresPrograms}/psql`,
          "-X",
          "-v",
          "ON_ERROR_STOP=1",
          "-f",
          `${folder}/dump.sql`,
          url,
        ]);
        return {
          data: `${folder}/data`,
          serveFlags: ["--store", url, "--key-file", `${folder}/node.key`],
          verifyFlags: ["--store", url],
          manifests: async () =>
            (await server().sql("SELECT manifest FROM ledger.index_state", url)).flat() as Uint8Array[],
        };
      },
    });
  });
});
