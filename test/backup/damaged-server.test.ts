import { Database } from "bun:sqlite";
import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { cpSync, readdirSync } from "node:fs";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";
import { fails, succeeds } from "./backup-world.ts";
import { withEntryTable } from "../store/entry-table.ts";

setDefaultTimeout(6 * patienceMs);

const intact = temporaryDirectory();
afterAll(() => intact[Symbol.dispose]());

beforeAll(async () => {
  await using server = await startServerProcess({ data: `${intact.path}/data` });
  const client = createLedgerClient({ url: server.url });
  await client.append("a", "k", "saved");
  await succeeds(["backup", `${intact.path}/place`, "--url", server.url]);
  for (const contextId of ["a", "a", "b"]) await client.append(contextId, "k", "new");
  await client.integrity.checkpoint({ nodeLog: true });
});

const wrongHash =
  "UPDATE entry SET content_hash = zeroblob(32) WHERE sequence = 2 AND key = CAST('k' AS BLOB)";

test.each([
  {
    what: "a head that went back",
    sql: "UPDATE head SET latest = 1 WHERE id = CAST('a' AS BLOB)",
    says: /context "a" .* 3 entries, and it has 1/,
  },
  {
    what: "a lost context",
    sql: "DELETE FROM context WHERE id = CAST('b' AS BLOB)",
    says: /context "b" .* is not there/,
  },
  {
    what: "an erased entry with a wrong hash",
    sql: wrongHash,
    erases: true,
    says: /context "a" .* another root/,
  },
  {
    what: "an entry marked as damaged",
    sql: wrongHash,
    verifies: true,
    says: /context "a": .* sequence 2 [^]*back up again/,
  },
])("$what is named, and the earlier backup stays", async ({ sql, erases, verifies, says }) => {
  using folder = temporaryDirectory();
  cpSync(intact.path, folder.path, { recursive: true });
  const [data, place] = [`${folder.path}/data`, `${folder.path}/place`];
  {
    using db = new Database(`${data}/ledger.db`);
    withEntryTable(db, () => db.run(sql));
  }
  await using server = await startServerProcess({ data, flags: ["--scrub-rate", "0"] });
  if (erases) await createLedgerClient({ url: server.url }).erase("a", { from: 2n, to: 2n });
  if (verifies) await runExecutable(["verify", "a", "--url", server.url]);
  const files = readdirSync(place);
  expect(await fails(["backup", place, "--url", server.url])).toMatch(says);
  expect(readdirSync(place)).toEqual(files);
});
