/** Erasure as users of one server see it. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { ledgerEntry } from "../../src/client/entry.ts";
import { partListType } from "../../src/client/split-value.ts";
import { createVerifiedClient, type VerifiedClient } from "../../src/client/verified-client.ts";
import { ErasedSchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { startGuarded } from "../access/guarded-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { hasher } from "../support/ledger-world.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { filesWith } from "../support/file-contents.ts";

const folder = temporaryDirectory();
let server: ServerProcess;
let client: LedgerClient;
let secrets: string[];
const secret = {
  key: "secret-key",
  payload: "secret-payload ".repeat(900),
  metadata: { "secret-name": "secret-value" },
  idempotencyKey: "order-1",
};

async function run(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runExecutable(args, {
    cwd: folder.path,
    env: { CONVERGE_LEDGER_URL: server.url },
  });
  if (code !== 0) throw new Error(stderr);
  return stdout.trim();
}

async function verified(through = client): Promise<VerifiedClient> {
  return createVerifiedClient(through, { keys: [await run("key", "c")], hasher });
}

beforeAll(async () => {
  server = await startServerProcess({ flags: ["--retain", "traces/*=1s"] });
  client = createLedgerClient({ url: server.url });
  await client.append("traces/1", "span", "old-trace");
  await client.append("c", "facts", "first", { idempotencyKey: "first" });
  secrets = ["secret-", (await client.append("c", secret)).entry.id];
  await client.append("c", "facts", "x".repeat(300_000));
  await run("prove", "c@2", "-o", "before.tlog-proof");
  expect(filesWith(server.data, ...secrets)).not.toEqual([]);
  expect(await run("erase", "c@2", "--reason", "request\u001b 7")).toBe(
    "erased entry 2 of c; entry 4 records it",
  );
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

test("no file has the contents, also after a retry and after compact", async () => {
  expect(filesWith(server.data, ...secrets)).toEqual([]);
  expect(await client.append("c", secret)).toMatchObject({
    duplicate: true,
    entry: { sequence: 2n, key: "" },
  });
  expect(await run("compact")).toStartWith("compacted from ");
  expect(filesWith(server.data, ...secrets)).toEqual([]);
});

test("evidence from before verifies, like that of the record and of growth", async () => {
  await run("prove", "c@4", "-o", "record.tlog-proof");
  for (const file of ["before", "record"])
    await run("verify", `${file}.tlog-proof`, "--key", await run("key", "c"));
  await run("prove", "c", "--from", "2");
  await expect(run("prove", "c@2")).rejects.toThrow("see entry 4, which records the erasure");
});

test("every way of reading says that it is erased, and continues", async () => {
  const erased = { by: "anonymous", reason: "request\u001b 7" };
  const entries = [{ key: "facts" }, { erased }, { key: "facts" }, { key: "converge-ledger/erasure" }];
  const post = { method: "POST", headers: { "content-type": "application/json" }, body: '{"contextId":"c"}' };
  expect(
    await (await fetch(`${server.url}/converge.context.v1.ContextService/Get`, post)).json(),
  ).toMatchObject({ entries });
  const plain: unknown = await (await fetch(`${server.url}/v1/contexts/c/entries`)).json();
  expect(plain).toMatchObject({ entries });
  expect(plain).toMatchObject({ entries: (await client.last("c")).map((entry) => entry.toJSON()) });
  expect(await run("get", "c")).toMatch(/^2\t\S+\t\t\(erased \S+ by anonymous: request\\\S+ 7\)$/m);
  await run("checkpoint", "c");
  const paths = [
    "v1/contexts/c/entries/2",
    "tlog/contexts/c/tile/entries/000.p/4",
    "tlog/contexts/c/tile/0/000.p/4",
  ];
  expect(await Promise.all(paths.map(async (path) => (await fetch(`${server.url}/${path}`)).status))).toEqual(
    [410, 410, 200],
  );
});

test("lines that were read can be appended elsewhere", async () => {
  const type = "application/x-ndjson";
  const body = await (
    await fetch(`${server.url}/v1/contexts/c/entries`, { headers: { accept: type } })
  ).text();
  const answer = await fetch(`${server.url}/v1/contexts/copy/entries`, {
    method: "POST",
    headers: { "content-type": type },
    body,
  });
  expect(await answer.json()).toMatchObject({ appended: 2, skipped: expect.any(Number) });
});

test("the verifying client reads and watches across it, and takes no retry of it for proven", async () => {
  const ledger = await verified();
  expect((await Array.fromAsync(ledger.read("c"))).map(({ erased }) => erased?.recordSequence)).toEqual([
    undefined,
    4n,
    undefined,
    undefined,
  ]);
  for await (const item of ledger.watch("c")) if (item.kind === "entry" && item.entry.sequence === 4n) break;
  await expect(ledger.append("c", secret)).rejects.toMatchObject({ fault: "entry-erased" });
});

test.each([
  ["withholds an entry as erased", 3n, {}],
  ["gives another reason", 2n, { reason: "other" }],
])("the verifying client notices a server that %s", async (_, sequence, change) => {
  const mark = (await client.last("c"))[1]?.erased ?? create(ErasedSchema);
  const emptied = {
    id: "",
    key: "",
    payload: new Uint8Array(0),
    metadata: {},
    erased: { ...mark, ...change },
  };
  const ledger = await verified({
    ...client,
    async *get(...asked) {
      for await (const entry of client.get(...asked))
        yield entry.sequence === sequence ? ledgerEntry({ ...entry, ...emptied }, entry.context) : entry;
    },
  });
  await expect(Array.fromAsync(ledger.read("c"))).rejects.toMatchObject({ fault: "entry-changed", sequence });
});

test("an append with a proof gets salt only if it asks, as released verifying clients need it", async () => {
  const names = async (idempotencyKey: string, how: object): Promise<string[]> =>
    Object.keys((await client.append("salt", { key: "k", idempotencyKey }, how)).entry.metadata);
  const salt = ["converge-ledger/salt"];
  expect([await names("a", {}), await names("b", { proof: true }), await names("", {})]).toEqual([
    salt,
    [],
    [],
  ]);
  expect(
    Object.keys((await (await verified()).append("salt", { key: "k", idempotencyKey: "c" })).metadata),
  ).toEqual(salt);
});

test("what is unclear erases nothing", async () => {
  await client.append("c@1", "facts", "another context");
  await expect(run("erase", "c@1")).rejects.toThrow("is a context too");
  for (const entries of [undefined, { from: 1, until: 1 }, { from: undefined, to: 3 }, {}])
    await expect(client.erase("c", entries as never)).rejects.toThrow("does not say what to erase");
  expect((await client.describe("c")).latestSequence).toBe(4n);
});

test("erasing a split value erases its parts, and nothing between", async () => {
  const { sequence } = await client.put("split", "k", "split-secret ".repeat(400_000));
  // The parts are compressed.
  expect(filesWith(server.data, "split-secret ".repeat(1000))).not.toEqual([]);
  expect(await run("erase", `split@${sequence}`)).toBe("erased entries 1 to 6 of split; entry 7 records it");
  expect(filesWith(server.data, "split-secret")).toEqual([]);

  const partsKey = "parts:1";
  const metadata = { "content-type": partListType };
  await client.appendBatch("apart", [
    { key: partsKey, payload: "a", metadata: { part: "1" } },
    { key: "kept" },
    { key: "k", payload: { bytes: 1, parts: 1, partsKey }, metadata },
    { key: "posing", payload: "no list", metadata },
  ]);
  expect((await run("erase", "apart@3")).split("\n")).toHaveLength(2);
  await run("erase", "apart@4");
  expect((await client.last("apart", { before: 5n })).map(({ key }) => key)).toEqual(["", "kept", "", ""]);
});

test("who may not read still erases", async () => {
  await using guarded = await startGuarded();
  await guarded.admin.append("c", "k", "a");
  const env = { CONVERGE_LEDGER_URL: guarded.url, CONVERGE_LEDGER_TOKEN: await guarded.issue("erase:c") };
  expect(await runExecutable(["erase", "c@1"], { cwd: folder.path, env })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("erased entry 1"),
    stderr: "",
  });
  await expect(run("erase", "absent@1")).rejects.toThrow("absent");
});

test("--retain erases by age", async () => {
  expect(server.stdout()).toMatch(/ retain +traces\/\*=1s$/m);
  await until(
    "it is off the list",
    async () => (await Array.fromAsync(client.list({ prefix: "traces/" }))).length === 0,
  );
  await until("no file has it", () => filesWith(server.data, "old-trace").length === 0);
  expect((await client.last("traces/1"))[0]?.erased).toMatchObject({
    by: "retention",
    reason: "older than 1s",
  });
});
