/** The hook never fails its agent, and later makes up for what it could not store. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { unlessThrown } from "../../../src/core/unless-thrown.ts";
import { freePort } from "../../support/free-port.ts";
import { type Ended, startServerProcess } from "../../support/server-process.ts";
import { AgentHome, quiet } from "./agent-home.ts";
import { storedTexts } from "./stored-texts.ts";

function reported(text: string): Ended {
  return { ...quiet, stderr: expect.stringContaining(text) as string };
}

describe("exits with 0 and prints nothing for the agent", () => {
  test.each([
    ["no input", [], "", "transcript_path"],
    ["no JSON", [], "{", "transcript_path"],
    ["a list", [], "[1]", "transcript_path"],
    ["an input that never ends", [], undefined, "transcript_path"],
    ["an unknown agent", ["vim"], "", "claude, codex, gemini"],
    ["too many recent conversations", ["--recent", "21"], "", "20"],
    ["a bad address", ["--url", "nowhere:"], "", "--url"],
  ])("after %s", async (_, flags, input, text) => {
    using home = new AgentHome();
    expect(await home.run(["hook", ...flags], input)).toEqual(reported(text));
  });

  test.each([null, 7, "missing.jsonl", ".", "empty"])("for the transcript %p", async (path) => {
    using home = new AgentHome(`http://127.0.0.1:${await freePort()}`);
    writeFileSync(`${home.path}/empty`, "");
    expect(await home.run(["hook"], JSON.stringify({ transcript_path: path }))).toEqual(quiet);
  });
});

test("what a server has missed while it was down is stored by the hook of any conversation", async () => {
  const httpPort = await freePort();
  const url = `http://127.0.0.1:${httpPort}`;
  using home = new AgentHome(url);
  const [first, second] = [home.chat().say("one"), home.chat("garden").say("two")];
  expect(await home.hook(first)).toEqual(reported(url));
  expect(await home.run(["hook", "--catch-up"])).toEqual({ ...reported(url), code: 1 });
  const client = createLedgerClient({ url });
  {
    await using server = await startServerProcess({ httpPort });
    expect(await home.hook(second)).toEqual(quiet);
    expect(await storedTexts(client, first.context)).toEqual(["one"]);

    server.signal("SIGSTOP");
    expect(await home.hook(second.say("three"))).toEqual(reported("no answer"));
    server.signal("SIGCONT");
    expect(await home.hook(first)).toEqual(quiet);
    expect(await storedTexts(client, second.context)).toEqual(["two", "three"]);
  }
  await using empty = await startServerProcess({ httpPort });
  expect(await home.hook(second.say("four"))).toEqual(quiet);
  expect(await storedTexts(createLedgerClient({ url: empty.url }), second.context)).toEqual([
    "two",
    "three",
    "four",
  ]);
});

test("a token needs to read and append, and a refused conversation holds up nothing else", async () => {
  await using server = await startServerProcess({ flags: ["--auth", "always"] });
  using home = new AgentHome(server.url);
  const adminFile = `${server.data}/admin.token`;
  const client = createLedgerClient({ url: server.url, token: readFileSync(adminFile, "utf8").trim() });
  const [allowed, refused] = [home.chat().say("one"), home.chat("garden").say("two")];
  expect(await home.hook(refused)).toEqual(reported("set CONVERGE_LEDGER_TOKEN"));

  const project = allowed.context.replace(allowed.session, "*");
  const scopes = [`read:${project}`, "append:claude/*"].flatMap((scope) => ["--allow", scope]);
  const made = await home.run(["token", "new", "laptop", ...scopes, "--token-file", adminFile]);
  home.env["CONVERGE_LEDGER_TOKEN"] = made.stdout.trim();
  const start = await home.run(["hook", "--recent", "1"], allowed.event("SessionStart"));
  expect(start).toEqual({ ...reported("read"), stdout: expect.stringContaining(allowed.context) as string });
  expect(await storedTexts(client, refused.context)).toEqual([]);

  expect(await home.run(["hook", "--catch-up", "--token-file", adminFile])).toEqual(quiet);
  expect(await storedTexts(client, refused.context)).toEqual(["two"]);
});

test("agents that share the local memory at once lose nothing, and leave no process", async () => {
  using home = new AgentHome();
  const chats = ["a", "b", "c"].map((project) => home.chat(project).say("one", "two"));
  for (const { code, stdout } of await Promise.all(chats.map((chat) => home.hook(chat))))
    expect({ code, stdout }).toEqual({ code: 0, stdout: "" });
  const left = readdirSync("/proc").filter((pid) =>
    unlessThrown(() => readFileSync(`/proc/${pid}/environ`, "utf8").includes(`HOME=${home.path}\0`)),
  );
  expect(left).toEqual([]);
  // On a busy machine, a hook's time may be up.
  expect(await home.run(["hook", "--catch-up"])).toEqual(quiet);
  const { stdout } = await home.run(["memory", "ls", "claude/"]);
  expect([...(stdout.match(/^\S+\t\d+/gm) ?? [])]).toEqual(chats.map(({ context }) => `${context}\t2`));
});

test("damaged notes only cause more work", async () => {
  await using server = await startServerProcess();
  using home = new AgentHome(server.url);
  const chat = home.chat().say("one");
  await home.hook(chat);
  const damages = ["{", '{"positions":null}', '{"positions":{},"agent":"claude","transcript":7}'];
  for (const damage of damages) {
    const notes = new Bun.Glob("*/*/*").scanSync({
      cwd: `${home.path}/.converge-ledger/hook`,
      absolute: true,
    });
    for (const path of notes) writeFileSync(path, damage);
    expect(await home.run(["hook"], chat.say(damage).event("SessionStart"))).toEqual(quiet);
  }
  expect(await storedTexts(createLedgerClient({ url: server.url }), chat.context)).toEqual([
    "one",
    ...damages,
  ]);
});
