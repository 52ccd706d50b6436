/** What each interface makes of the tables of filters. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
let server: InProcessServer;
let client: LedgerClient;

beforeAll(async () => {
  server = await startInProcessServer(workerUrl, { index: "none", drainMs: "0" });
  client = createLedgerClient({ url: server.url, attemptsMax: 1 });
  for (const user of ["user-7", "user-8"])
    await client.append(`chats/${user}`, "message", JSON.stringify({ role: "user", content: "Hello", user }));
});
afterAll(() => server[Symbol.asyncDispose]());

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  await runCli(args, io, clientTools);
  return io.written.out() + io.written.err();
}

const get = async (path: string): Promise<string> => (await fetch(`${server.url}/v1/${path}`)).text();

test("an empty agent is refused by the command and the client, and lists everything elsewhere", async () => {
  expect(await cli("conversations", "--agent", "")).toContain(
    "--agent is empty; give a value, or leave it out",
  );
  expect(await get("conversations?agent=")).toContain("chats/user-8");
  expect(await callTool(server, "conversations", { agent: "" })).toContain("chats/user-8");
  expect(await client.conversations({ agent: "" }).catch(String)).toContain("agent is empty");
});

test("conversations takes its prefix as an argument or as --prefix, but not two different ones", async () => {
  const listed = await cli("conversations", "chats/user-7");
  expect(listed).toMatch(/^chats\/user-7\t.*\n$/);
  expect(await cli("conversations", "--prefix", "chats/user-7")).toBe(listed);
  expect(await cli("conversations", "--prefix", "chats/user-7*")).toBe(listed);
  expect(await cli("conversations", "chats/user-7", "--prefix", "chats/user-7")).toBe(listed);
  expect(await cli("conversations", "--count", "--prefix", "chats/user-7")).toBe(
    await cli("conversations", "--count", "chats/user-7"),
  );
  expect(await cli("conversations", "--prefix", "none/")).toContain("no conversation matches");
  expect(await cli("conversations", "a/", "--prefix", "b/")).toContain(
    'PREFIX is "a/", but --prefix is "b/"',
  );
});

test("usage refuses an empty agent, except in MCP", async () => {
  expect(await cli("usage", "--agent", "")).toContain("--agent is empty; give a value, or leave it out");
  expect(await get("usage?agent=")).toContain("agent= is empty");
  expect(await client.usage({ agent: "" }).catch(String)).toContain("agent is empty: give a value");
  expect(await callTool(server, "usage", { agent: "" })).toContain('"conversations":2');
});

test.each(["conversations", "usage"] as const)(
  "no interface answers %s for everybody on userId",
  async (name) => {
    const misspelt = { userId: "user-7", signal: undefined };
    expect(await client[name](misspelt).catch(String)).toContain("did you mean user?");
    for (const answer of [
      await get(`${name}?userId=user-7`),
      await callTool(server, name, { userId: "user-7" }).catch(String),
      await cli(name, "--userId", "user-7"),
    ]) {
      expect(answer).toContain("userId");
      expect(answer).not.toMatch(/user-8|totals/);
    }
  },
);

test("a request in Connect's JSON is refused with userId too", async () => {
  const answer = await fetch(`${server.url}/converge.ledger.v1.ConversationService/ListConversations`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"userId":"user-7"}',
  });
  expect([answer.status, await answer.text()]).toEqual([400, expect.stringContaining("write user")]);
});
