import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("servers on one database", (database) => {
  test("list by last change, and erase idle contexts once", async () => {
    using folder = temporaryDirectory();
    const store = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    const flags = [...store, "--retain-idle", "idle/*/**=1s", "--retain-conversations", "chats/*=1s"];
    await using one = await startServerProcess({ flags });
    await using two = await startServerProcess({ flags });
    const [a, b] = [createLedgerClient({ url: one.url }), createLedgerClient({ url: two.url })];
    await b.append("chats/1", "message", { role: "user", content: "secret" });
    for (const id of ["idle/1", "idle/1/sub", "kept/b", "kept/c", "kept/a"])
      await b.append(id, "k", "secret");

    await until("the idle ones are erased", async () => (await Array.fromAsync(a.list())).length === 3);
    const first = await a.listRecent({ limit: 2 });
    const second = await b.listRecent({ pageToken: first.nextPageToken });
    const ids = [...first.contexts, ...second.contexts].map(({ contextId }) => contextId);
    expect(ids).toEqual(["kept/a", "kept/c", "kept/b"]);
    for (const id of ["idle/1/sub", "chats/1"])
      expect(await b.describe(id)).toMatchObject({ latestSequence: 2n, wholeErasureSequence: 2n });
  });
});
