import { SQL } from "bun";
import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("erasure on one database", (database) => {
  test("holds at every server, for watchers and retries too, and in a copy", async () => {
    using folder = temporaryDirectory();
    const url = await database().newDatabase();
    const flags = ["--store", url, "--key-file", `${folder.path}/key`, "--retain", "traces/*=1s"];
    await using one = await startServerProcess({ flags });
    await using two = await startServerProcess({ flags });
    const [a, b] = [createLedgerClient({ url: one.url }), createLedgerClient({ url: two.url })];
    const secret = { key: "k", payload: "secret", idempotencyKey: "once" };
    const watching = b.watch("c");
    await watching.next();
    for (const id of ["c", "traces/1"]) await b.append(id, secret);
    for (let reads = 0; reads < 3; reads += 1) expect(await b.last("c")).toMatchObject([{ key: "k" }]);
    expect(await (await fetch(`${two.url}/metrics`)).text()).toMatch(/read_cache_hits_total [1-9]/);

    expect(await a.erase("c", "all")).toMatchObject({ recordSequence: 2n, pending: [] });
    expect(await b.last("c", { key: "k" })).toEqual([]);
    expect(await b.last("c", { before: 2n })).toMatchObject([{ key: "" }]);
    expect((await b.eraseValue("c", 1)).remnants).toHaveLength(3);
    const { code, stderr } = await runExecutable(["erase", "c@1", "--url", two.url]);
    expect([code, stderr]).toEqual([0, expect.stringMatching(/converge-ledger compact[^]*server log/)]);
    expect(await b.append("c", secret)).toMatchObject({ duplicate: true, entry: { key: "" } });
    await until("a new watcher gets it as erased", async () => {
      for await (const entry of b.entries("c")) return entry.erased;
      return undefined;
    });
    await watching.return(undefined as never);
    await until("both are off the list", async () => (await Array.fromAsync(b.list())).length === 0);
    const notices: unknown[] = [];
    const keyed = { prefix: "traces/", key: "k", untilCaughtUp: true };
    await a.consume("worker", { ...keyed, onErased: (told) => notices.push(told) }, () => {});
    expect(notices).toMatchObject([{ kind: "erased", after: 0n, through: 1n }]);

    for (const server of [one, two]) server.signal("SIGTERM");
    await Promise.all([one.exited, two.exited]);
    const data = `${folder.path}/copy`;
    expect(
      await runExecutable(["copy", "--from", url, "--to", data, "--key-file", `${folder.path}/key`]),
    ).toMatchObject({ code: 0 });
    await using copy = await startServerProcess({ data });
    const c = createLedgerClient({ url: copy.url });
    expect(await c.append("c", secret)).toMatchObject({ duplicate: true, entry: { key: "" } });
    await until("they are off the list there", async () => (await Array.fromAsync(c.list())).length === 0);
  });

  test.each([
    ["reads", "BEGIN ISOLATION LEVEL REPEATABLE READ"],
    ["writes", "BEGIN; SELECT pg_current_xact_id()"],
  ])("compact names a transaction from before the erasure that %s, and no later one", async (_, begin) => {
    using folder = temporaryDirectory();
    const url = await database().newDatabase();
    await using server = await startServerProcess({
      flags: ["--store", url, "--key-file", `${folder.path}/key`],
    });
    const client = createLedgerClient({ url: server.url });
    await client.append("c", "k", "secret");
    await using session = new SQL(url, { max: 1 });
    await session.unsafe(begin);
    const [[pid]] = (await session.unsafe("SELECT pg_backend_pid()").values()) as [[number]];
    await client.erase("c", "all");
    const { code, stderr } = await runExecutable(["compact", "--url", server.url]);
    expect([code, stderr]).toEqual([1, expect.stringContaining(`process ${pid}`)]);

    await session.unsafe(`COMMIT; ${begin}; SELECT 1`);
    // The server's own statements may be slow to end.
    await until("compact succeeds", () => client.compact());
  });
});
