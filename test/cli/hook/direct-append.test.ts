/** The hook appends without comparing only while the context ends where its note says, and no new line can be a stored one. */

import { appendFileSync } from "node:fs";
import { afterAll, expect, test } from "bun:test";
import { type Position, type Run, storeTranscript } from "../../../src/cli/hook/store-transcript.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { AgentHome, type Chat } from "./agent-home.ts";
import { storedTexts } from "./stored-texts.ts";

const options = { flags: ["--index", "none"] };
const [server, other] = await Promise.all([startServerProcess(options), startServerProcess(options)]);
const home = new AgentHome();
afterAll(async () => {
  home[Symbol.dispose]();
  await Promise.all([server, other].map((each) => each[Symbol.asyncDispose]()));
});
const client = createLedgerClient({ url: server.url });

/** Runs of the hook for one chat, which share a note. */
class Hook {
  readonly chat: Chat;
  #position: Position | undefined;

  constructor(chat: Chat = home.chat()) {
    this.chat = chat;
  }

  /** Returns the stored texts, and whether the run has compared the transcript with the context. */
  async run(url: string = server.url): Promise<{ texts: string; hasCompared: boolean }> {
    const ledger = createLedgerClient({ url });
    let hasCompared = false;
    const run: Run = {
      async post(method, request) {
        const headers = { "content-type": "application/json" };
        const body = JSON.stringify(request);
        const response = await fetch(`${url}/${method}`, { method: "POST", headers, body });
        if (!response.ok) throw new Error(await response.text());
        return await response.json();
      },
      async loadClient(): Promise<LedgerClient> {
        hasCompared = true;
        return ledger;
      },
      signal: new AbortController().signal,
      isLate: () => false,
    };
    const save = (position: Position | undefined): void => void (this.#position = position);
    const storing = { shape: "claude", keepsSecrets: false, save } as const;
    expect(await storeTranscript(run, storing, this.chat.path, this.#position)).toBe(true);
    return { texts: (await storedTexts(ledger, this.chat.context)).join(""), hasCompared };
  }
}

test("new lines after the noted entry are appended without a comparison", async () => {
  const hook = new Hook(home.chat().say("a"));
  await hook.run();
  hook.chat.say("b", "c");
  expect(await hook.run()).toEqual({ texts: "abc", hasCompared: false });
  expect(await hook.run()).toEqual({ texts: "abc", hasCompared: false });
});

test("a line that another writer has stored under its own idempotency key is not stored again", async () => {
  const hook = new Hook(home.chat().say("a"));
  const { chat } = hook;
  await hook.run();
  await new Hook(chat.say("b")).run(other.url);
  const copies = await Array.fromAsync(
    createLedgerClient({ url: other.url }).get(chat.context, { after: 1n }),
  );
  await client.appendBatch(
    chat.context,
    copies.map(({ key, payload, metadata }) => ({ key, payload, metadata })),
  );
  chat.say("c");
  expect(await hook.run()).toMatchObject({ texts: "abc" });
});

test.each([
  ["is shorter", 0, ""],
  ["is shorter", 0, "c"],
  ["has another entry at the noted place", 1, "c"],
])("a restored context that %s (%d more entries) gets its lost line, and %p", async (_, others, added) => {
  const hook = new Hook(home.chat().say("a"));
  await hook.run();
  await new Hook(hook.chat).run(other.url);
  hook.chat.say("b");
  await hook.run();
  if (others > 0) await createLedgerClient({ url: other.url }).append(hook.chat.context, "note", "{}");
  if (added !== "") hook.chat.say(added);
  expect(await hook.run(other.url)).toMatchObject({ texts: `ab${added}` });
});

test("a line that comes back after a rewrite is not stored again", async () => {
  const hook = new Hook();
  const [a = "", b = "", c = ""] = hook.chat.lines("a", "b", "c");
  for (const second of [b, c]) {
    hook.chat.rewrite([a, second]);
    await hook.run();
  }
  appendFileSync(hook.chat.path, b);
  expect(await hook.run()).toMatchObject({ texts: "abc" });
});
