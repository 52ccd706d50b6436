import { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import { cpSync } from "node:fs";
import { parseDigest } from "../../src/record/store/heap/digest.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { expectSuccess } from "./expectations.ts";
import { filesOf, versions, versionsOfTier, versionsSince } from "./releases.ts";
import { type OpenedSource, testServedLedger } from "./served-ledger.ts";

/** Reads a copy, because closing the last connection would empty the WAL of a killed server. */
function valuesIn(data: string, sql: string): unknown[] {
  using copy = temporaryDirectory();
  for (const name of new Bun.Glob("ledger.db{,-wal}").scanSync(data))
    cpSync(`${data}/${name}`, `${copy.path}/${name}`);
  using db = new Database(`${copy.path}/ledger.db`);
  return db.query(sql).values().flat();
}

function directory(data: string): OpenedSource {
  return {
    data,
    verifyFlags: ["--data", data],
    manifests: async () => valuesIn(data, "SELECT manifest FROM index_state") as Uint8Array[],
  };
}

// Every release's directory is opened in every run.
for (const [state, opened] of Object.entries({ stopped: [...versions], killed: versionsOfTier(versions) }))
  describe.each(opened)(`the ${state} directory of %s`, (version) => {
    testServedLedger(version, {
      part: "directory",
      async open(folder) {
        // Before a server has migrated or repaired anything.
        await expectSuccess(folder, ["verify", "--data", state]);
        return directory(`${folder}/${state}`);
      },
    });
  });

describe.each(versionsOfTier(versionsSince("0.2.0")))("the restored backup of %s", (version) => {
  testServedLedger(version, {
    part: "directory",
    isRestored: true,
    async open(folder) {
      const removals = versionsSince("0.3.0").includes(version) ? ["--removals-from", "removals.jsonl"] : [];
      await expectSuccess(folder, [
        "restore",
        "backup",
        "--data",
        "restored",
        "--key",
        "node.vkey",
        ...removals,
      ]);
      return directory(`${folder}/restored`);
    },
  });
});

test.each(versionsSince("0.3.0"))(
  "the killed directory of %s has readable digests and compressed blocks",
  async (version) => {
    using files = await filesOf(version);
    const data = `${files.path}/directory/killed`;
    // A server would rebuild a digest that it cannot parse, and say nothing.
    const [position, records] = valuesIn(data, "SELECT position, records FROM digest");
    expect(parseDigest(records, Number(position))).toBeDefined();
    expect(valuesIn(data, "SELECT 1 FROM heap WHERE plain_bytes IS NOT NULL")).not.toBeEmpty();
  },
);

test.each(versionsSince("0.5.0"))(
  "the stopped directory of %s has a catalog and a long block",
  async (version) => {
    using files = await filesOf(version);
    const data = `${files.path}/directory/stopped`;
    expect(valuesIn(data, "SELECT 1 FROM catalog_row")).not.toBeEmpty();
    expect(valuesIn(data, "SELECT 1 FROM heap WHERE plain_bytes > 65536")).not.toBeEmpty();
  },
);
