/** `sync`, the hook and `import` store one history once, in whichever order they run. */

import { hash } from "node:crypto";
import { appendFileSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { until } from "../../support/until.ts";
import { AgentHome, type Chat, quiet } from "../hook/agent-home.ts";
import { numbered, storedTexts } from "../hook/stored-texts.ts";

const server = await startServerProcess();
const client = createLedgerClient({ url: server.url });
afterAll(() => server[Symbol.asyncDispose]());

const token = `ghp_${"a1B2".repeat(9)}`;
const timestamp = "2026-01-02T03:04:05.000Z";

function write(path: string, contents: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, contents);
}

function jsonLines(...lines: object[]): string {
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

async function summaryOf(home: AgentHome, ...args: string[]): Promise<Record<string, unknown>> {
  const { code, stdout, stderr } = await home.run([...args, "--json"]);
  return { code, stderr, ...(JSON.parse(stdout || "{}") as object) };
}

async function payloadsOf(context: string): Promise<string> {
  return (await Array.fromAsync(client.get(context), ({ payload }) => Buffer.from(payload).toString())).join(
    "\n",
  );
}

/** Adds the line of a result that stands for a file, and returns the file's path. */
function nameOutput(chat: Chat, name: string, folder = chat.path.replace(".jsonl", "")): string {
  const path = `${folder}/tool-results/${name}`;
  const content = `<persisted-output>\nOutput too large (40KB). Full output saved to: ${path}\n\nPreview`;
  const message = { role: "user", content: [{ type: "tool_result", tool_use_id: name, content }] };
  appendFileSync(chat.path, jsonLines({ ...(JSON.parse(chat.lines("").join("")) as object), message }));
  return path;
}

test.each(["sync", "import .claude"])(
  "%s stores subagents and outputs, and names bad lines",
  async (command) => {
    using home = new AgentHome(server.url);
    const chat = home.chat().say("one");
    appendFileSync(chat.path, '{"type":"us\n');
    write(nameOutput(chat, "log.txt"), `${"fine\n".repeat(60_000)}${token}\ncapstan`);
    write(nameOutput(chat, "other.txt", `${home.path}/elsewhere`), "private");
    symlinkSync(`${home.path}/elsewhere/tool-results/other.txt`, nameOutput(chat, "link.txt"));
    appendFileSync(chat.path, '{"type":"us');
    write(chat.path.replace(".jsonl", "/subagents/agent-a1.jsonl"), chat.lines("task").join(""));
    write(`${home.path}/.claude/settings.json`, "{}");

    const first = await summaryOf(home, ...command.split(" "));
    expect(first).toMatchObject({ code: 0, added: 8 });
    expect(first["stderr"]).toMatch(/line 2: .*line 6: .*link\.txt is not stored/s);
    expect(await payloadsOf(chat.context)).not.toMatch(/private|ghp_/);
    expect((await client.search("capstan", { context: chat.context })).hits).toHaveLength(1);
    expect((await home.run(["show", chat.context, "--json"])).stdout.includes("capstan")).toBeTrue();
    expect(await summaryOf(home, "sync", "--keep-secrets")).toMatchObject({ code: 0, added: 0 });
  },
);

test("the list finds a word beyond the shown part of a long output", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  write(nameOutput(chat, "log.txt"), `${`${".".repeat(999)}\n`.repeat(4400)}bowsprit`);
  await home.run(["sync"]);
  const { conversations } = await client.conversations({ prefix: chat.context, text: "bowsprit" });
  expect(conversations).toMatchObject([{ id: chat.context, match: { role: "tool" } }]);
});

test("a stored line gets its output later, and an erased output neither returns nor hides a line", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  const path = nameOutput(chat, "log.txt");
  await home.hook(chat);
  write(path, "capstan");
  expect(await summaryOf(home, "sync")).toMatchObject({ added: 1 });
  write(nameOutput(chat, "next.txt"), "windlass");
  expect(await home.hook(chat)).toEqual(quiet);
  expect(await payloadsOf(chat.context)).toContain("windlass");

  await home.run(["erase", `${chat.context}@3`, "--yes"]);
  appendFileSync(
    chat.path,
    jsonLines({ type: "custom-title", sessionId: chat.session, customTitle: "Ferry" }),
  );
  home.loseNotes();
  expect(await summaryOf(home, "sync")).toMatchObject({ code: 0, added: 1 });
  expect(await payloadsOf(chat.context)).not.toContain("capstan");
});

test("a rollout that is archived and compressed is not doubled, and a damaged one holds up no other", async () => {
  using home = new AgentHome(server.url);
  const id = crypto.randomUUID();
  const said = (message: string): object => ({
    timestamp,
    type: "event_msg",
    payload: { type: "user_message", message },
  });
  const lines = jsonLines(
    { timestamp, type: "session_meta", payload: { id, cwd: "/shop" } },
    said("capstan"),
    said("two"),
  );
  write(`${home.path}/.codex/sessions/2026/01/02/rollout-${id}.jsonl`, lines);
  expect(await summaryOf(home, "sync")).toMatchObject({ added: 3 });
  await home.run(["erase", `codex/-shop/${id}@2`, "--yes"]);
  rmSync(`${home.path}/.codex/sessions`, { recursive: true });
  write(`${home.path}/.codex/archived_sessions/rollout-damaged.jsonl.zst`, "damaged");
  write(
    `${home.path}/.codex/archived_sessions/rollout-${id}.jsonl.zst`,
    Bun.zstdCompressSync(lines + jsonLines(said("three"))),
  );
  expect(await summaryOf(home, "sync")).toMatchObject({ code: 1, failed: 1, added: 1 });
  expect(await summaryOf(home, "import", ".codex")).toMatchObject({ added: 0, present: 4 });
  expect(await payloadsOf(`codex/-shop/${id}`)).not.toContain("capstan");
});

test("an older chat of Gemini CLI stays one conversation when it is moved and converted", async () => {
  using home = new AgentHome(server.url);
  mkdirSync(`${home.path}/clients/shop`, { recursive: true });
  const [sessionId, projectHash] = [crypto.randomUUID(), hash("sha256", `${home.path}/clients/shop`)];
  const start = { sessionId, projectHash, startTime: timestamp, lastUpdated: timestamp };
  const messages = ["capstan", "two", "three"].map((content) => ({
    id: crypto.randomUUID(),
    timestamp,
    type: "user",
    content,
  }));
  const older = JSON.stringify({ ...start, messages: messages.slice(0, 2) }, null, 2);
  const name = `chats/session-2026-01-02T03-04-${sessionId.slice(0, 8)}.json`;
  write(`${home.path}/.gemini/tmp/${projectHash}/${name}`, older);
  expect(await summaryOf(home, "sync", "--exclude", "clients")).toMatchObject({ excluded: 1, added: 0 });
  expect(await summaryOf(home, "sync")).toMatchObject({ added: 3 });
  const context = `gemini/${projectHash}/${sessionId}`;
  await home.run(["erase", `${context}@2`, "--yes"]);
  write(`${home.path}/.gemini/tmp/shop/.project_root`, `${home.path}/clients/shop`);
  write(`${home.path}/.gemini/tmp/shop/${name}`, older);
  write(`${home.path}/.gemini/tmp/shop/${name}l`, jsonLines(start, ...messages));
  expect(await summaryOf(home, "sync")).toMatchObject({ transcripts: 1, added: 1 });
  expect(await payloadsOf(context)).not.toContain("capstan");
});

test("a dry run stores nothing, and the hook's exclusions hold", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  for (const project of ["clients/a", "my diary"]) home.chat(project).say("private");
  write(
    `${home.path}/.claude/settings.json`,
    (await home.run(["hook", "--print-config", "--exclude", "my diary"])).stdout,
  );
  expect(await summaryOf(home, "sync", "--dry-run", "--exclude", "clients")).toMatchObject({
    read: 1,
    excluded: 2,
    added: 0,
  });
  expect(await storedTexts(client, chat.context)).toEqual([]);
});

test("an exclusion covers other agents, worktrees and a later change of folder", async () => {
  using home = new AgentHome(server.url);
  write(`${home.path}/clients/a/.git/worktrees/fix/commondir`, "../..");
  write(`${home.path}/fix/.git`, `gitdir: ${home.path}/clients/a/.git/worktrees/fix`);
  const inWorktree = home.chat("fix").say("private");
  await home.hook(inWorktree, "--exclude=~/clients");
  expect(await storedTexts(client, inWorktree.context)).toEqual([]);

  appendFileSync(home.chat().say("one").path, home.chat("clients/a").lines("private").join(""));
  home.chat("diary").say("private");
  const { stdout: setting } = await home.run(["hook", "codex", "--print-config", "--exclude=~/clients"]);
  write(`${home.path}/.codex/hooks.json`, setting);
  const summary = await summaryOf(home, "sync", "--exclude=~/diary");
  expect(summary).toMatchObject({ excluded: 3, added: 0 });
  expect(summary["stderr"]).toContain("diary, which does not exist");

  write(`${home.path}/.codex/hooks.json`, setting.slice(0, -5));
  expect((await home.run(["sync"])).stderr).toContain("nothing is stored");
});

test("import leaves out the projects that a hook excludes, with their subagents", async () => {
  using home = new AgentHome(server.url);
  const [open, secret] = [home.chat().say("one"), home.chat("clients/a").say("private")];
  write(secret.path.replace(".jsonl", "/subagents/agent-a1.jsonl"), home.chat().lines("task").join(""));
  const { stdout: setting } = await home.run(["hook", "--print-config", "--exclude=~/clients"]);
  write(`${home.path}/.claude/settings.json`, setting);
  const summary = await summaryOf(home, "import", ".claude/projects");
  expect(summary).toMatchObject({ code: 0, added: 1 });
  expect(summary["stderr"]).toContain("2 transcripts are skipped because a hook's --exclude");
  expect(await summaryOf(home, "import", secret.path)).toMatchObject({ code: 0, added: 0 });
  expect(await storedTexts(client, open.context)).toEqual(["one"]);
  expect(await storedTexts(client, secret.context)).toEqual([]);
});

test("while a hook excludes projects, import refuses a transcript whose project it cannot check", async () => {
  using home = new AgentHome(server.url);
  const [open, secret] = [home.chat(), home.chat("clients/a")];
  expect((await home.run(["import"], open.lines("one").join(""))).stdout).toStartWith("1 entry added");
  const { stdout: setting } = await home.run(["hook", "--print-config", "--exclude=~/clients"]);
  write(`${home.path}/.claude/settings.json`, setting);
  const text = secret.lines("private").join("");
  write(`${home.path}/packed.jsonl.gz`, Bun.gzipSync(text));
  write(`${home.path}/renamed.ndjson`, text);
  write(`${home.path}/array.json`, `[${text}]`);
  const asRecords = ["--shape", "records", "--context", secret.context];
  for (const args of [[], ["packed.jsonl.gz", ...asRecords], ["renamed.ndjson"], ["array.json"]])
    expect(await home.run(["import", ...args], text)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("import the .jsonl file as the agent has written it"),
    });
  expect(await payloadsOf(secret.context).catch(() => "")).toBe("");
  expect((await home.run(["import", ...asRecords], jsonLines({ type: "note" }))).code).toBe(0);
});

test("a killed sync is continued, also beside a hook", async () => {
  using home = new AgentHome(server.url);
  const texts = numbered(300, 4000);
  const chat = home.chat().say(...texts);
  const killed = await home.start(["sync"]);
  await until("some lines are stored", async () => (await storedTexts(client, chat.context)).length > 0);
  killed.process.kill("SIGKILL");
  const [summary] = await Promise.all([summaryOf(home, "sync"), home.hook(chat)]);
  expect(summary).toMatchObject({ code: 0 });
  expect(await storedTexts(client, chat.context)).toEqual(texts);
});

test("the memory is searchable at the end", async () => {
  using home = new AgentHome();
  const chat = home.chat().say("capstan");
  // More entries than a search reads without the index.
  appendFileSync(chat.path, jsonLines({ type: "progress" }).repeat(5200));
  expect(await summaryOf(home, "memory", "sync")).toMatchObject({ added: 5201 });
  expect(await home.run(["memory", "search", "capstan"])).toMatchObject({ code: 0, stderr: "" });
});

test("a sync with nothing new reads no file, but notices a deleted memory", async () => {
  using home = new AgentHome();
  home.chat().say("one");
  await home.run(["memory", "sync"]);
  expect(await summaryOf(home, "memory", "sync")).toMatchObject({ read: 0, unchanged: 1 });
  const memory = `${home.path}/.converge-ledger`;
  for (const name of readdirSync(memory))
    if (name !== "hook") rmSync(`${memory}/${name}`, { recursive: true });
  expect(await summaryOf(home, "memory", "sync")).toMatchObject({ added: 1 });
});
