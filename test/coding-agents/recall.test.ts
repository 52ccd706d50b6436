/** A repository with a worktree and a subfolder, as MCP, the list and the hook see it. */

import { realpathSync } from "node:fs";
import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { recentOutput } from "../../src/cli/hook/recent.ts";
import { localProject, pathsInWorktrees } from "../../src/cli/local-project.ts";
import { uncheckedClient } from "../../src/client/ledger-client.ts";
import { projectPrefix } from "../../src/readers/files/project.ts";
import { recalledIn } from "../../src/answers/causes/links-recall.ts";
import { jsonOf } from "../../src/readers/message.ts";
import { tools } from "../../src/api/mcp/tools.ts";
import { clientTools } from "../cli/client-tools.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";
import { claudeCall, claudeLine } from "./lines.ts";

interface Answer {
  readonly conversations: { id: string }[];
  readonly entries: { context: string; ref: string; role: string; text: string; replaced_by?: string }[];
  readonly items: { kind: string; text: string; calls?: number; skip?: number }[];
  readonly next?: Record<string, unknown>;
}

const held = new AsyncDisposableStack();
afterAll(() => held.disposeAsync());
const home = realpathSync(held.use(temporaryDirectory()).path);
const server = held.use(
  await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), { drainMs: "0" }),
);
const client = uncheckedClient({ url: server.url });
const { signal } = new AbortController();

await Bun.write(`${home}/shop/.git/worktrees/fix/gitdir`, `${home}/fix/.git\n`);
await Bun.write(`${home}/shop/.git/worktrees/fix/commondir`, "../..\n");
await Bun.write(`${home}/fix/.git`, `gitdir: ${home}/shop/.git/worktrees/fix\n`);
const main = await store("shop", 9);
const worktree = await store("fix", 8);
const subfolder = await store("shop/api", 7);
const removed = await store("shop/.worktrees/old", 6);
const foreign = await store("shop-2", 5);

async function store(folder: string, day: number): Promise<string> {
  const cwd = `${home}/${folder}`;
  const context = projectPrefix("claude", cwd) + crypto.randomUUID();
  const lines = [
    claudeLine("user", `Why is the harbour closed? ${"It was open. ".repeat(10)}`),
    claudeLine("assistant", "I will look."),
    ...claudeCall("Read", { file_path: "log" }, { content: `harbour harbour ${"tide ".repeat(30)}` }),
    claudeLine("assistant", "Now the fix."),
    ...claudeCall("Edit", { file_path: `${cwd}/gate.ts` }),
    claudeLine("assistant", "It opens again."),
  ];
  for (const line of lines)
    await client.append(
      context,
      `line:${String(line["type"])}`,
      JSON.stringify({ ...line, cwd, timestamp: `2026-03-0${day}T00:00:00Z` }),
    );
  return context;
}

async function pages(name: string, given: Record<string, unknown>): Promise<Answer[]> {
  const call = { client, signal, stopping: signal, disk: { projectOf: localProject, pathsInWorktrees } };
  const page = (await tools.find(({ definition }) => definition.name === name)?.run(given, call)) as Answer;
  return [page, ...(page.next ? await pages(name, page.next) : [])];
}

async function listed(given: Record<string, unknown>): Promise<string[]> {
  const found = await pages("conversations", { ...given, sort: "time", limit: 2 });
  return found.flatMap(({ conversations }) => conversations.map(({ id }) => id));
}

async function read(given: Record<string, unknown>): Promise<Answer["items"]> {
  return (await pages("conversation", { id: main, ...given })).flatMap(({ items }) => items);
}

test("a project is its repository, from any of its folders", async () => {
  for (const folder of ["shop", "fix", "shop/api"])
    expect(await listed({ project: `${home}/${folder}` })).toEqual([main, worktree, subfolder, removed]);
  expect(await listed({ project: home })).toEqual([]);
  expect(await callTool(server, "conversations", { project: "." })).toContain("give the absolute path");
});

test("--recent covers the repository, by the conversations' own time", async () => {
  const output = await recentOutput({ signal, loadClient: async () => client }, "claude", `${home}/fix`, 2);
  expect([...(output.match(/claude\/[\w/-]+|2026-03-\d+/g) ?? [])]).toEqual([
    main,
    "2026-03-09",
    worktree,
    "2026-03-08",
  ]);
});

test("a changed file is found in all worktrees", async () => {
  expect(await listed({ changed_file: `${home}/fix/gate.ts` })).toEqual([main, worktree, removed]);
  expect(await listed({ changed_file: "log" })).toEqual([]);
  expect((await client.countConversations({ changedFile: "api/gate.ts" })).all?.count).toBe(1);
  const answer = await fetch(`${server.url}/v1/conversations?changed_file=shop-2/gate.ts`);
  expect(await answer.json()).toMatchObject({
    conversations: [{ id: foreign, changedFile: `${home}/shop-2/gate.ts` }],
  });
  expect((await fetch(`${server.url}/v1/conversations?changed_file=`)).status).toBe(400);

  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  await runCli(["conversations", "--project", `${home}/shop`, "--changed-file", "gate.ts"], io, clientTools);
  expect(io.written.out().match(/^claude\/\S+/gm)).toHaveLength(4);
  expect(io.written.err()).toContain("shell commands");
});

test("a conversation reads as talk, with tool output on request", async () => {
  const talk = await read({});
  expect(talk.slice(1)).toMatchObject([
    { text: "I will look.\nNow the fix.", calls: 2, skip: 1 },
    { text: "It opens again." },
  ]);
  expect(await read({ limit: 1 })).toEqual(talk);
  expect((await read({ detail: "calls", skip: 1, limit: 1 })).map(({ kind }) => kind).join()).toBe(
    "text,call,text,call,text",
  );
  expect((await read({ detail: "all", from: `${main}@4` }))[0]?.text).toContain("tide");
});

test("recall is short, has each conversation of the project once, and begins each with talk", async () => {
  const found = await pages("recall", { query: "harbour", project: `${home}/shop` });
  for (const page of found) expect(jsonOf(page).length).toBeLessThan(4096);
  const entries = found.flatMap((page) => page.entries);
  const firsts = entries.filter(({ context }, at) => context !== entries[at - 1]?.context);
  expect(firsts.map(({ context }) => context).sort()).toEqual([main, worktree, subfolder, removed].sort());
  expect(firsts.map(({ role }) => role)).toEqual(["user", "user", "user", "user"]);
  expect(recalledIn(jsonOf(found))).toHaveLength(entries.length);

  const ofOne = await pages("recall", { query: "harbour", conversation: main, limit: 1 });
  expect(ofOne.flatMap((page) => page.entries.map(({ role }) => role))).toEqual(["user", "tool"]);
  expect((await pages("recall", { query: "tide", detail: "all" }))[0]?.entries[0]).toHaveProperty("before");
});

test("a note among transcripts keeps its correction", async () => {
  await pages("remember", { text: "The harbour is closed." });
  await pages("remember", { text: "Ships may enter.", replaces: ["memory@1"] });
  const entries = (await pages("recall", { query: "harbour closed" })).flatMap((page) => page.entries);
  expect(entries.filter(({ context }) => context === "memory")).toMatchObject([
    { ref: "memory@2" },
    { replaced_by: "memory@2" },
  ]);
});

test("without new arguments, answers have the fields of version 0.4.0", async () => {
  const context = `claude/-quay/${crypto.randomUUID()}`;
  for (const id of ["anchor", "bollard", "cleat"])
    await client.append(context, "line:user", JSON.stringify(claudeLine("user", id)), { metadata: { id } });
  expect((await pages("recall", { query: "bollard" }))[0]?.entries).toMatchObject([
    { role: "user", metadata: { id: "bollard" }, before: [{ sequence: 1 }], after: [{ sequence: 3 }] },
  ]);
  expect(jsonOf(await pages("recall", { query: "bollard", detail: "brief" }))).not.toContain("before");
  for (const page of await pages("conversation", { id: main, limit: 1 }))
    expect(page).toMatchObject({ source: "claude", turns: 1, items: [{ time: expect.any(Date) as Date }] });
});

test("a long output is a tool's hit within its conversation", async () => {
  const context = `claude/-quay/${crypto.randomUUID()}`;
  await client.append(context, "line:user", JSON.stringify(claudeLine("user", "Where is the windlass?")));
  const piece = { toolUseId: "a", file: "a.txt", piece: 1, pieces: 1, text: "windlass ".repeat(200) };
  await client.append(context, "tool-output", JSON.stringify(piece));
  expect((await pages("recall", { query: "windlass" }))[0]?.entries).toMatchObject([
    { role: "user", hits: 2 },
    { role: "tool" },
  ]);
});

test("a higher limit gives a longer answer", async () => {
  const countOf = async (limit: number): Promise<number> =>
    (await pages("recall", { query: "harbour", prefix: "claude/", limit }))[0]?.entries.length ?? 0;
  expect(await countOf(50)).toBeGreaterThan(await countOf(20));
});
