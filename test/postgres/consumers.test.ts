import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { drain } from "../consumers/consumer-server.ts";
import { expectTableContract } from "../consumers/table-contract.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

describePostgres("consumers", (database) => {
  test("keep the contract, in a step that earlier programs do not see", async () => {
    await using opened = await openAt(await database().newDatabase());
    await expectTableContract(opened.postgres.consumers);
    const listed = "SELECT step FROM ledger.migration UNION SELECT step FROM ledger.optional_migration";
    expect(await opened.postgres.execute(`SELECT max(step) FROM (${listed}) steps`)).toEqual([[6]]);
  });

  test("continue through another server when theirs is killed", async () => {
    using folder = temporaryDirectory();
    const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await runExecutable(["keygen", ...flags]);
    await using first = await startServerProcess({ flags });
    await using second = await startServerProcess({ flags });
    const [before, after] = [createLedgerClient({ url: first.url }), createLedgerClient({ url: second.url })];
    await before.append("p/1", "k", "1");
    expect(await drain(before, "worker", { prefix: "p/" })).toEqual(["1"]);
    await first.kill();
    await after.append("p/2", "k", "2");
    expect((await after.consumers.get("worker")).lag?.entries).toBe(1n);
    expect(await drain(after, "worker", { prefix: "p/" })).toEqual(["2"]);
  });
});
