import { Database } from "bun:sqlite";
import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { ConsumerService } from "../../src/gen/converge/ledger/v1/consumer_pb.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { drain } from "../consumers/consumer-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { scrape } from "../support/scrape.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

function gossipFlags(name: string): string[] {
  return ["--node-name", name, "--gossip", "127.0.0.1:0", "--gossip-timing", "local"];
}

function joinFlags(server: ServerProcess): string[] {
  return ["--join", /gossip +(\S+) /.exec(server.stdout())?.[1] ?? ""];
}

function start(name: string, ...more: readonly string[]): Promise<ServerProcess> {
  return startServerProcess({ flags: [...gossipFlags(name), ...more] });
}

async function untilPlaced(servers: readonly ServerProcess[]): Promise<void> {
  for (const { url } of servers)
    await until(
      "all is placed",
      async () => (await scrape(url)).value("converge_ledger_members_placed") === 3,
    );
}

const clientOf = ({ url }: ServerProcess): LedgerClient => createLedgerClient({ url, onRetry: () => {} });

async function saveAsRunningWorker({ url }: ServerProcess, progress: object): Promise<void> {
  const response = await fetch(`${url}/${ConsumerService.typeName}/SaveConsumer`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(progress),
  });
  expect(response.status).toBe(200);
}

test("a position outlives the node that took it, and a worker misses nothing", async () => {
  await using a = await start("a");
  await clientOf(a).append("p/1", "k", "1");
  await drain(clientOf(a), "early", { prefix: "p/" });
  const join = joinFlags(a);
  await using b = await start("b", ...join);
  await using c = await start("c", ...join);
  await untilPlaced([a, b, c]);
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

test.each(["is killed", "leaves at once", "leaves later"])(
  "consumers of one server get only what waits when it has grown to three and %s",
  async (end) => {
    using directory = temporaryDirectory();
    await using alone = await startServerProcess({ data: directory.path });
    const add = async (server: ServerProcess, ...payloads: string[]): Promise<void> => {
      for (const payload of payloads) await clientOf(server).append(`p/${payload[0]}`, "k", payload);
    };
    await add(alone, "b1", "d1", "f1");
    await drain(clientOf(alone), "behind", { prefix: "p/" });
    await Bun.sleep(2);
    await add(alone, "a1", "d2", "e1");
    await drain(clientOf(alone), "current", { prefix: "p/" });
    const { cursor } = await clientOf(alone).consumers.get("current");
    const { cursor: behind } = await clientOf(alone).consumers.get("behind");
    await alone.kill();
    await using a = await startServerProcess({ data: directory.path, flags: gossipFlags("a") });
    await using b = await start("b", ...joinFlags(a));
    await using c = await start("c", ...joinFlags(a));
    await untilPlaced([a, b, c]);
    await add(b, "b2");
    if (end !== "leaves at once")
      await until(
        "the cursors are settled",
        async () => (await clientOf(b).consumers.get("current")).cursor !== cursor,
      );
    if (end !== "is killed") {
      await clientOf(a).membership.leave();
      await saveAsRunningWorker(b, { name: "behind", prefix: "p/", cursor: behind, previous: behind });
    }
    await a.kill();
    expect(await drain(clientOf(b), "current", { prefix: "p/" })).toEqual(["b2"]);
    expect((await drain(clientOf(c), "behind", { prefix: "p/" })).sort()).toEqual(["a1", "b2", "d2", "e1"]);
  },
);

test("a node without the others ends its watches and is not ready, until they are back", async () => {
  await using a = await start("a");
  await using b = await start("b", ...joinFlags(a));
  await using c = await start("c", ...joinFlags(a));
  await untilPlaced([a, b, c]);
  await clientOf(a).append("p/1", "k", "1");
  const refused = new Set<string>();
  const watching = (name: string): LedgerClient =>
    createLedgerClient({
      url: a.url,
      onRetry: ({ reason }) => void (reason === "TOO_FEW_COPIES" && refused.add(name)),
    });
  const stop = new AbortController();
  const one = watching("one").watch("p/1", { after: "now", signal: stop.signal });
  const all = watching("all").watchAll({ prefix: "p/", after: "now", signal: stop.signal });
  const nextKinds = async (): Promise<string[]> =>
    (await Promise.all([one.next(), all.next()])).map(({ value }) => value.kind);
  expect(await nextKinds()).toEqual(["caught-up", "caught-up"]);
  const next = nextKinds();
  const readiness = async (): Promise<number> => (await fetch(`${a.url}/readyz`)).status;
  for (const other of [b, c]) other.signal("SIGSTOP");
  await until("the node says so", async () => refused.size === 2 && (await readiness()) === 503);
  for (const other of [b, c]) other.signal("SIGCONT");
  await clientOf(b).append("p/1", "k", "2");
  expect(await next).toEqual(["entry", "entry"]);
  // Gossip may still call the others dead for a moment after they have answered.
  await until("the node is ready", async () => (await readiness()) === 200);
  stop.abort();
});

function hasRow(directory: string, name: string): boolean {
  using db = new Database(dataPaths(directory).ledger, { readonly: true });
  return db.query("SELECT 1 FROM consumer WHERE name = CAST(? AS BLOB)").values(name).length > 0;
}
