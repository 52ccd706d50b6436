import { Database } from "bun:sqlite";
import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { drain } from "../consumers/consumer-server.ts";
import { scrape } from "../support/scrape.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

function start(name: string, ...more: readonly string[]): Promise<ServerProcess> {
  return startServerProcess({
    flags: ["--node-name", name, "--gossip", "127.0.0.1:0", "--gossip-timing", "local", ...more],
  });
}

const clientOf = ({ url }: ServerProcess): LedgerClient => createLedgerClient({ url, onRetry: () => {} });

test("a position outlives the node that took it, and a worker misses nothing", async () => {
  await using a = await start("a");
  await clientOf(a).append("p/1", "k", "1");
  await drain(clientOf(a), "early", { prefix: "p/" });
  const join = ["--join", /gossip +(\S+) /.exec(a.stdout())?.[1] ?? ""];
  await using b = await start("b", ...join);
  await using c = await start("c", ...join);
  for (const server of [a, b, c])
    await until(
      "all is placed",
      async () => (await scrape(server.url)).value("converge_ledger_members_placed") === 3,
    );
  expect(await drain(clientOf(a), "worker", { prefix: "p/" })).toEqual(["1"]);
  expect(await drain(clientOf(b), "worker", { prefix: "p/" })).toEqual([]);
  const { cursor } = await clientOf(a).consumers.get("worker");
  await until("the new nodes have copied the earlier consumer", () =>
    [b, c].every(({ data }) => hasRow(data, "early")),
  );

  await a.kill();
  for (const server of [b, c]) expect((await clientOf(server).consumers.get("worker")).cursor).toBe(cursor);
  expect((await clientOf(c).consumers.get("early")).cursor).not.toBe("");
  for (const payload of ["2", "3", "4"]) await clientOf(b).append(`p/${payload}`, "k", payload);
  expect(await drain(clientOf(c), "worker", { prefix: "p/" })).toEqual(
    expect.arrayContaining(["2", "3", "4"]),
  );
});

function hasRow(directory: string, name: string): boolean {
  using db = new Database(dataPaths(directory).ledger, { readonly: true });
  return db.query("SELECT 1 FROM consumer WHERE name = CAST(? AS BLOB)").values(name).length > 0;
}
