/** The commands in a terminal, about the transcripts of coding agents. */

import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { claudeCall, claudeLine } from "./lines.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  drainMs: "0",
});
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const chat = "claude/-work-my-shop/1";
const timestamp = "2026-03-04T05:06:07Z";

const output = (): JsonObject[] => claudeCall("Read", { file_path: "log" }, { content: "harbour harbour" });
await store(chat, [
  claudeLine("user", `Why is the harbour closed? ${"It was open last week. ".repeat(10)}`),
  ...Array.from({ length: 50 }, output).flat(),
  ...claudeCall("Read", { file_path: "big" }, { content: `quay ${"tide ".repeat(20_000)}` }),
  claudeLine("assistant", `The harbour opens again. ${"The gate was stuck. ".repeat(10)}`),
]);

async function store(context: string, lines: readonly JsonObject[]): Promise<void> {
  const entries = lines.map((line) => ({
    key: `line:${String(line["type"])}`,
    payload: JSON.stringify({ cwd: "/work/my-shop", ...line, timestamp }),
  }));
  await client.appendBatch(context, entries);
}

async function run(isTerminal: boolean, ...args: string[]): Promise<{ out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  expect(await runCli(args, { ...io, stdout: { ...io.stdout, isTerminal } }, clientTools)).toBe(0);
  return { out: io.written.out(), err: io.written.err() };
}

function column(text: string, at: number): (string | undefined)[] {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => line.split("\t")[at]);
}

test("search has the talk first, also from behind pages of tool output", async () => {
  const { out, err } = await run(true, "search", "harbour", "-n", "3");
  expect(column(out, 3).slice(0, 2).join()).toMatch(/^(?=.*Why is the harbour)(?=.*opens again)/);
  expect(column(out, 3)[2]).toContain("harbour harbour");
  expect(err).toBe("for more hits, raise -n\n");
  expect(new Set(column((await run(true, "search", "harbour", "-n", "60")).out, 0)).size).toBe(52);
});

test("search has a message's own time, also of a large one and of neighbours", async () => {
  const { out } = await run(true, "search", "quay", "--around", "1");
  expect(column(out, 1)).toEqual(Array(3).fill("2026-03-04T05:06:07.000000000Z"));
});

test("piped search has the server's order, the time of the append and a page token", async () => {
  const { hits } = await client.search("harbour", { limit: 3 });
  const { out, err } = await run(false, "search", "harbour", "-n", "3");
  expect(column(out, 0)).toEqual(hits.map(({ entry }) => `${chat}@${entry.sequence}`));
  expect(out).not.toContain("2026-03-04");
  expect(err).toContain("--page-token");
});

test("search keeps its page token if it has passed over no hit", async () => {
  for (const text of ["pier one", "pier two"])
    await client.append("notes", "note", text, { metadata: { time: timestamp } });
  const { out, err } = await run(true, "search", "pier", "-n", "1");
  expect(out).not.toContain("2026-03-04");
  const next = await run(
    true,
    "search",
    "pier",
    "-n",
    "1",
    "--page-token",
    err.trim().split(" ").at(-1) ?? "",
  );
  expect([...column(out, 0), ...column(next.out, 0)].map(String).toSorted()).toEqual(["notes@1", "notes@2"]);
});

test("the list has projects in place of users, and both if there are both", async () => {
  await store("claude/-work-docs--worktrees-fix/2", [
    { ...claudeLine("user", "Fix the link."), cwd: "/work/docs/.worktrees/fix" },
    { ...claudeLine("assistant", "Done."), cwd: "/tmp" },
  ]);
  const { out } = await run(true, "conversations", "claude/");
  expect(out).toMatch(/^CONVERSATION .* SOURCE +PROJECT +TURNS /);
  expect(out.match(/(?<= claude +)\S+/g)).toEqual(["docs", "my-shop"]);
  expect(column((await run(false, "conversations", "claude/")).out, 3)).toEqual(["-", "-"]);
  expect((await client.conversation(chat)).project).toBe("/work/my-shop");

  await client.append("chats/1", "message", { role: "user", content: "Hello", user_id: "user-1" });
  expect((await run(true, "conversations")).out).toMatch(/^CONVERSATION .* USER +PROJECT +TURNS /);
  expect((await run(true, "conversations", "chats/")).out).toMatch(/^CONVERSATION .* USER +TURNS /);
});

test("show has the cost in dollars, and as an exact figure for a pipe", async () => {
  const usage = { input_tokens: 1000, output_tokens: 123 };
  await client.append("chats/2", "message", { role: "assistant", content: "Hi", model: "gpt-4.1", usage });
  expect((await run(true, "show", "chats/2")).out).toContain("  cost ~$0.0030 (estimated");
  expect((await run(false, "show", "chats/2")).out).toContain("  cost 0.002984 USD (estimated");
});
