/** Whatever happens to a transcript, each of its lines is stored once. */

import { appendFileSync, rmSync } from "node:fs";
import { afterAll, expect, test } from "bun:test";
import { storeAll } from "../../../src/cli/hook/backlog.ts";
import { Notes } from "../../../src/cli/hook/notes.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { until } from "../../support/until.ts";
import { AgentHome, type Chat, quiet } from "./agent-home.ts";
import { numbered, storedTexts } from "./stored-texts.ts";

const server = await startServerProcess({ flags: ["--index", "none"] });
const client = createLedgerClient({ url: server.url });
afterAll(() => server[Symbol.asyncDispose]());

const token = `ghp_${"a1B2".repeat(9)}`;

async function afterHook(home: AgentHome, chat: Chat, ...flags: string[]): Promise<string[]> {
  expect(await home.hook(chat, ...flags)).toEqual(quiet);
  return await storedTexts(client, chat.context);
}

test("a half-written last line waits for its rest", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  const line = Buffer.from(chat.lines("zwölf").join(""));
  const withinLetter = line.indexOf("ö") + 1;
  for (const [start, end, stored] of [
    [0, withinLetter, ["one"]],
    [withinLetter, -2, ["one"]],
    [-2, -1, ["one", "zwölf"]],
    [-1, undefined, ["one", "zwölf"]],
  ] as const) {
    appendFileSync(chat.path, line.subarray(start, end));
    expect(await afterHook(home, chat)).toEqual([...stored]);
  }
});

test("lines that are no records are kept as text, and hold up no others", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  const odd = ['{"type":"user","mess', "42", '["a"]', JSON.stringify({ type: "x".repeat(2000) })];
  appendFileSync(chat.path, `${odd.join("\n")}\n\n`);
  expect(await afterHook(home, chat.say("two"))).toEqual(["one", ...odd, "two"]);
});

test("a line that is larger than an entry is stored whole", async () => {
  using home = new AgentHome(server.url);
  const texts = ["one", "long ".repeat(1_000_000)];
  const chat = home.chat().say(...texts);
  await home.hook(chat);
  await home.hook(chat.say("two"));
  home.loseNotes();
  expect(Bun.deepEquals(await afterHook(home, chat), [...texts, "two"])).toBe(true);
});

test("a rewritten transcript adds only the lines that are new", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat();
  const [a = "", b = "", c = "", d = "", e = "", f = ""] = chat.lines("a", "b", "c", "d", "e", "f");
  for (const [lines, stored] of [
    [[a, b, c], "abc"],
    [[a, d, c], "abcd"],
    [[a], "abcd"],
    [[a, e], "abcde"],
    [[a, b, e], "abcde"],
    [[f, c, a], "abcdef"],
  ] as const) {
    chat.rewrite(lines);
    expect((await afterHook(home, chat)).join("")).toBe(stored);
  }
});

test("a line that a rewrite has dropped is not stored again when it comes back", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat();
  const [a = "", b = "", c = ""] = chat.lines("a", "b", "c");
  for (const lines of [
    [a, b],
    [a, c],
  ]) {
    chat.rewrite(lines);
    await home.hook(chat);
  }
  await home.hook(chat.say("d"));
  appendFileSync(chat.path, b);
  expect((await afterHook(home, chat.say("e"))).join("")).toBe("abcde");
});

test("a run that is late leaves further subagents to the next", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  for (const name of ["a", "b"])
    await Bun.write(chat.path.replace(".jsonl", `/subagents/agent-${name}.jsonl`), chat.lines(name).join(""));
  const notes = new Notes(home.path, "local");
  notes.save({
    agent: "claude",
    transcript: chat.path,
    folders: [],
    keepsSecrets: false,
    notedAtMs: 0,
    positions: {},
  });
  const run = {
    post: () => Promise.reject(new Error("only the client is used")),
    loadClient: async () => client,
    signal: new AbortController().signal,
    isLate: () => true,
  };
  for (const count of [1, 2]) {
    expect(await storeAll(run, notes, notes.list("due"))).toEqual([]);
    const stored = ["a", "b"].map((name) => storedTexts(client, `${chat.context}/subagents%2Fagent-${name}`));
    expect((await Promise.all(stored)).flat()).toHaveLength(count);
  }
});

test("equal lines are each stored", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat();
  const [line = ""] = chat.lines("again");
  chat.rewrite([line, line]);
  await home.hook(chat);
  chat.rewrite([line, line, line]);
  home.loseNotes();
  expect(await afterHook(home, chat)).toEqual(["again", "again", "again"]);
});

test("hooks that run at once on a growing transcript store each line once, in order", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat();
  const runs = [];
  for (const text of numbered(5)) {
    runs.push(home.hook(chat.say(text)));
    await Bun.sleep(20);
  }
  expect(await Promise.all(runs)).toEqual(Array(5).fill(quiet));
  expect(await storedTexts(client, chat.context)).toEqual(numbered(5));
});

async function expectSurvivesKills(lines: number, kills: number): Promise<void> {
  using home = new AgentHome(server.url);
  const texts = numbered(lines, 1000);
  const chat = home.chat().say(...texts);
  const latest = async (): Promise<bigint> =>
    (await Array.fromAsync(client.get(chat.context, { newestFirst: true, limit: 1 })))[0]?.sequence ?? 0n;
  for (let kill = 0; kill < kills; kill++) {
    const before = await latest();
    await using hook = (await home.start(["hook"], chat.event())).process;
    await until("more is stored", async () => hook.exitCode !== null || (await latest()) > before, 30_000, 5);
    hook.kill("SIGKILL");
  }
  expect(await home.run(["hook", "--catch-up"])).toEqual(quiet);
  expect(Bun.deepEquals(await storedTexts(client, chat.context), texts)).toBe(true);
}

test("after kill -9 a later run stores the rest", () => expectSurvivesKills(1000, 1));
releaseTest("so it does after many kills", () => expectSurvivesKills(10_000, 12), 120_000);

test("the hook and import do not store each other's lines again, with or without secrets", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one", `imported ${token}`);
  expect((await home.run(["import", "--keep-secrets", chat.path])).stdout).toStartWith("2 entries added");
  await home.hook(chat.say(`hooked ${token}`));
  expect((await home.run(["import", chat.say("four").path])).stdout).toStartWith("1 entry added");
  expect(await afterHook(home, chat.say("five"))).toEqual([
    "one",
    `imported ${token}`,
    "hooked [redacted:github-token]",
    "four",
    "five",
  ]);
});

test("--keep-secrets holds for the lines that are new", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  await home.hook(chat);
  await home.hook(chat.say(token));
  home.loseNotes();
  const stored = await afterHook(home, chat.say(token), "--keep-secrets");
  expect(stored).toEqual(["one", "[redacted:github-token]", token]);
});

test("subagents are stored with their conversation, and erased with it for good", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one", "two");
  const path = chat.path.replace(".jsonl", "/subagents/agent-a1.jsonl");
  const subagent = `${chat.context}/subagents%2Fagent-a1`;
  await Bun.write(path, chat.lines("count").join(""));
  await home.hook(chat);
  appendFileSync(path, chat.lines("seven").join(""));
  await home.hook(chat);
  expect(await storedTexts(client, subagent)).toEqual(["count", "seven"]);

  expect((await home.run(["erase", "--conversation", chat.context])).code).toBe(0);
  expect(await afterHook(home, chat)).toEqual([]);
  home.loseNotes();
  expect(await afterHook(home, chat)).toEqual([]);
  expect(await storedTexts(client, subagent)).toEqual([]);
  expect(await afterHook(home, chat.say("later"))).toEqual(["later"]);
});

test("an erased line stays erased when the transcript is rewritten around it", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat();
  const lines = chat.lines("one", "two", "password", "four");
  chat.rewrite(lines);
  await home.hook(chat);
  await client.erase(chat.context, 3);
  expect(await afterHook(home, chat.say("five"))).toEqual(["one", "two", "four", "five"]);
  chat.rewrite(lines.slice(1));
  expect(await afterHook(home, chat.say("six"))).toEqual(["one", "two", "four", "five", "six"]);
});

test("the start of an agent stores what others wrote after their last event", async () => {
  using home = new AgentHome(server.url);
  const [killed, deleted] = [home.chat().say("one"), home.chat().say("one")];
  for (const chat of [killed, deleted]) await home.hook(chat);
  killed.say("last words");
  rmSync(deleted.path);
  expect(await home.run(["hook"], home.chat("garden").event("SessionStart"))).toEqual(quiet);
  expect(await storedTexts(client, killed.context)).toEqual(["one", "last words"]);
});

test("--exclude covers a folder and those below it, but none with a longer name", async () => {
  using home = new AgentHome(server.url);
  const chats = ["clients", "clients/a", "clients-list"].map((project) => home.chat(project).say("one"));
  for (const chat of chats) expect(await home.hook(chat, "--exclude", `${home.path}/clients`)).toEqual(quiet);
  await home.run(["hook", "--catch-up"]);
  expect(await Promise.all(chats.map(({ context }) => storedTexts(client, context)))).toEqual([
    [],
    [],
    ["one"],
  ]);
});

test("an agent of an excluded project may change its folder", async () => {
  using home = new AgentHome(server.url);
  const chat = home.chat("elsewhere").say("one");
  home.env["CLAUDE_PROJECT_DIR"] = `${home.path}/clients`;
  expect(await afterHook(home, chat, "--exclude", `${home.path}/clients`)).toEqual([]);
});
