/** The conversations that a run of the hook takes up beside its own. */

import { statSync } from "node:fs";
import { expect, test } from "bun:test";
import { backlog } from "../../../src/cli/hook/backlog.ts";
import { Notes } from "../../../src/cli/hook/notes.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { AgentHome, type Chat, quiet } from "./agent-home.ts";
import { storedTexts } from "./stored-texts.ts";

/** Notes a chat as due, with all of its lines read. */
function note(notes: Notes, { path }: Chat, folders: string[]): void {
  const positions = { [path]: { offset: statSync(path).size, place: 1 } };

  notes.save({
    agent: "claude",
    transcript: path,
    folders,
    keepsSecrets: false,
    notedAtMs: Date.now(),
    positions,
  });
}

test.each([
  { state: "due", hasGrown: false, folders: ["shop"], isTaken: true },
  { state: "done", hasGrown: true, folders: ["shop"], isTaken: true },
  { state: "done", hasGrown: false, folders: ["shop"], isTaken: false },
  { state: "due", hasGrown: true, folders: ["clients"], isTaken: false },
  { state: "done", hasGrown: true, folders: ["clients/a"], isTaken: false },
  { state: "due", hasGrown: true, folders: ["shop", "private"], isTaken: false },
  { state: "due", hasGrown: true, folders: ["private", "shop"], isTaken: false },
  { state: "due", hasGrown: true, folders: ["clients-list"], isTaken: true },
  { state: "due", hasGrown: true, folders: ["."], isTaken: true },
])("with clients and private excluded: %j", ({ state, hasGrown, folders, isTaken }) => {
  using home = new AgentHome();
  const inHome = (folder: string): string => `${home.path}/${folder}`;
  const [notes, chat] = [new Notes(home.path, "local"), home.chat().say("one")];
  note(notes, chat, folders.map(inHome));
  if (state === "done") for (const due of notes.list("due")) notes.finish(due);
  if (hasGrown) chat.say("two");
  const taken = [...backlog(notes, undefined, ["clients", "private"].map(inHome), true)];
  expect(taken.map(({ transcript }) => transcript)).toEqual(isTaken ? [chat.path] : []);
});

test("the hook stores a chat without its secrets, and nothing more once its folder is excluded", async () => {
  await using server = await startServerProcess({ flags: ["--index", "none"] });
  const client = createLedgerClient({ url: server.url });
  using home = new AgentHome(server.url);
  const chats = [home.chat("clients").say("one"), home.chat("shop").say(`ghp_${"a1B2".repeat(9)}`)];
  for (const chat of chats) {
    expect(await home.hook(chat)).toEqual(quiet);
    chat.say("two");
  }
  expect(await home.run(["hook", "--catch-up", "--exclude", `${home.path}/clients`])).toEqual(quiet);
  expect(await Promise.all(chats.map(({ context }) => storedTexts(client, context)))).toEqual([
    ["one"],
    ["[redacted:github-token]", "two"],
  ]);
});
