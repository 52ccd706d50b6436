/** Erasure of conversations in executables: their files and their tokens. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startGuarded } from "../../access/guarded-server.ts";
import { send } from "../../console/recorded-traces.ts";
import { forgetRecordings, recordingsOfServer, recordingsWith } from "../../recordings/forgetting.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startCliServer } from "../../support/cli-server.ts";
import { filesWith } from "../../support/file-contents.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { isReleaseTier, withRepeats } from "../../support/release-tier.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";
import { traceContextOf, turnSpans } from "../customer-chats.ts";
import { cli, entriesWith, eraseBesideNeighbours, store } from "../erasing.ts";

setDefaultTimeout((isReleaseTier ? 120 : 8) * patienceMs);

test("no file has a word of an erased recording, and the others are whole", async () => {
  const files = recordingsWith([
    "review.codex",
    "refunds.mastra",
    "ferry.claude-otel",
    "twins.openai-agents",
  ]);
  for (const some of files.values().chunks(recordingsOfServer)) {
    await using server = await startServerProcess();
    await forgetRecordings(server.url, some, () => [server.data]);
  }
});

test("no file has a word afterwards", async () => {
  await using server = await startCliServer();
  const { url } = server;
  const client = createLedgerClient({ url, onRetry() {} });
  const leftOf = (word: string): string[] => filesWith(`${server.folder}/data`, word);
  await eraseBesideNeighbours(url, client, leftOf);
});

test("missing scopes are found before anything is erased", async () => {
  await using server = await startGuarded();
  const id = "claude/p/chat";
  const subagent = `${id}/subagents%2Fagent-acdb7bce1263c8da9`;
  await store(server.admin, "claude-python", id, "scopeword");
  await store(server.admin, "claude-python-subagent", subagent, "scopeword");
  const before = await entriesWith(server.admin, "scopeword");
  const erase = async (args: string[], ...scopes: string[]) =>
    await cli(server.url, ["erase", ...args], {
      env: { CONVERGE_LEDGER_TOKEN: await server.issue(...scopes) },
    });
  const args = ["--conversation", id];
  expect((await erase(args, "read:claude/*", `erase:${id}`)).err).toContain(`erase:${subagent}`);
  expect((await erase(args, `read:${id}`, "erase:claude/*")).err).toContain(`read:${subagent}`);
  expect((await erase(["--user", "7"], "read:claude/*")).err).toContain(
    "contexts that this token may not read",
  );
  expect(await entriesWith(server.admin, "scopeword")).toBe(before);
  expect(await erase([id], `erase:${id}`)).toMatchObject({ code: 0, err: "" });
  expect(await erase(args, "read:claude/*", "erase:claude/*")).toMatchObject({ code: 0 });
  expect(await entriesWith(server.admin, "scopeword")).toBe(0);
});

test.skipIf(lacksPostgres)("no table of PostgreSQL has a word after compact (needs postgres)", async () => {
  await using postgres = await startPostgres();
  const database = await postgres.newDatabase();
  await using server = await startServerProcess({ flags: ["--store", database] });
  const client = createLedgerClient({ url: server.url });
  const compacted = async (): Promise<string> => {
    await client.compact();
    await postgres.sql("checkpoint");
    const [[oid] = []] = await postgres.sql(
      "select oid from pg_database where datname = current_database()",
      database,
    );
    return join(postgres.data, "base", String(oid));
  };
  await eraseBesideNeighbours(server.url, client, async (word) => filesWith(await compacted(), word));
  await forgetRecordings(server.url, recordingsWith(["twins.pydantic-ai"], 8), async () => [
    await compacted(),
  ]);
});

async function startCluster(
  folder: string,
  held: AsyncDisposableStack,
  otherNames: readonly string[],
): Promise<readonly [ServerProcess, ...ServerProcess[]]> {
  const start = async (name: string, seed?: ServerProcess): Promise<ServerProcess> => {
    const joined = seed === undefined ? [] : ["--join", /gossip +(\S+) /.exec(seed.stdout())?.[1] ?? ""];
    const flags = ["--node-name", name, "--gossip", "127.0.0.1:0", "--gossip-timing", "local", ...joined];
    return held.use(await startServerProcess({ data: join(folder, name), flags }));
  };
  const first = await start("a");
  const nodes = [first, ...(await Promise.all(otherNames.map((name) => start(name, first))))] as const;
  for (const { url } of nodes)
    await until("all have it", () =>
      createLedgerClient({ url }).append("ready", "k", "v", { minCopies: nodes.length }),
    );
  return nodes;
}

test("no node of a cluster has a word afterwards", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const nodes = await startCluster(folder.path, held, withRepeats(["b"], ["c"]));
  const [first] = nodes;
  await eraseBesideNeighbours(first.url, createLedgerClient({ url: first.url }), (word) =>
    nodes
      .values()
      .flatMap(({ data }) => filesWith(data, word))
      .take(1)
      .toArray(),
  );
  await forgetRecordings(first.url, recordingsWith(["twins.adk"], 16), () => nodes.map(({ data }) => data));
});

test("a cluster names a new quote, and a new trace that repeats a question", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const [{ url }] = await startCluster(folder.path, held, ["b"]);
  const client = createLedgerClient({ url });
  const texts = ["Where is the parcel with my blue teapot", "On its way."];
  const stray = turnSpans({ service: "memory", texts });
  const other = turnSpans({
    service: "memory",
    texts: ["My teapot is with the blue parcel, where?", "Here."],
  });
  await send(url, [...turnSpans({ service: "shop", session: "7", user: "ada", texts }), ...stray, ...other]);
  await client.append("notes/recall", { key: "result", payload: '{"from":"otel/shop/7@1"}' });
  const { stays } = await client.eraseUser("ada", { allApplications: true, dryRun: true });
  expect(stays.map(({ context }) => context).toSorted()).toEqual(["notes/recall", traceContextOf(stray[0])]);
});

test("a user's erasure is incomplete while a node is down, also if no list has the chats any more", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const [first, , last] = await startCluster(folder.path, held, ["b", "c"]);
  const client = createLedgerClient({ url: first.url, onRetry() {} });
  const message = { role: "user", content: "Hello", user_id: "7" };
  await client.append("chats/7", "message", message, { minCopies: 3 });
  await last?.kill();
  await until("the chat is erased on the others", async () => {
    await client.eraseUser("7", { prefix: "chats/" }).catch(String);
    return (await client.describe("chats/7")).latestSequence > 1n;
  });
  // An attempt that began before the node was found dead adds a gap of its own.
  const gaps = expect.arrayContaining([expect.stringContaining("node c did not answer")]);
  const failure: unknown = await client.eraseUser("7", { prefix: "chats/" }).catch((error: unknown) => error);
  expect(failure).toMatchObject({ report: { complete: false, gaps } });
  const { err } = await cli(first.url, ["erase", "--user", "customer-7"]);
  expect(err).toContain("node c did not answer");
  expect(err).not.toContain("--allow-gaps");
});
