import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("a split message on one database", (database) => {
  test("is listed at another server, and takes its note with it", async () => {
    using folder = temporaryDirectory();
    const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await using one = await startServerProcess({ flags });
    await using two = await startServerProcess({ flags });
    const [a, b] = [createLedgerClient({ url: one.url }), createLedgerClient({ url: two.url })];
    const message = { role: "user", content: "What is this?", photo: "A".repeat(4_300_000), userId: "7" };
    const { sequence } = await a.put("chats/1", "message", message);
    await a.addFeedback("chats/1", { note: "blurred" });
    expect((await b.conversations({ user: "7" })).conversations).toMatchObject([{ id: "chats/1" }]);
    await b.eraseValue("chats/1", sequence);
    expect(await a.last("chats/1/@feedback", { before: 2n })).toMatchObject([{ key: "" }]);
  });
});
