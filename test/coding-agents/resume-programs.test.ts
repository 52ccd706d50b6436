/** The real Claude Code and Codex continue what `resume` has written. */

import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { expect } from "bun:test";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { releaseTest } from "../support/release-tier.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { ask, scripts, tools } from "./programs.ts";
import { type Answer, startModel } from "./stand-in-model.ts";

const githubToken = `ghp_${"a1B2".repeat(9)}`;

releaseTest.each(["claude", "codex"] as const)(
  "%s continues a conversation in other homes, after erasures and in a fork",
  async (name) => {
    const installed = await capture([bun, "install", "--frozen-lockfile"], { cwd: import.meta.dir });
    expect(installed.exitCode, installed.report).toBe(0);
    await using held = new AsyncDisposableStack();
    // Codex does not run its tools with a home in /tmp or /dev.
    const root = await mkdtemp("/var/tmp/converge-ledger-agent-");
    held.defer(() => rm(root, { recursive: true }));
    const { url } = held.use(await startServerProcess({ data: `${root}/data` }));
    const client = createLedgerClient({ url });
    const steps: Answer[] = [];
    const model = held.use(startModel(scripts[name](steps)));

    async function ledger(home: string, ...args: string[]): Promise<string> {
      const env = { HOME: `${root}/${home}` };
      const { code, stdout, stderr } = await runExecutable([...args, "--url", url], { env });
      expect(code, stderr).toBe(0);
      return stdout;
    }
    const { hooks } = JSON.parse(await ledger("first", "hook", name, "--print-config")) as { hooks: object };
    /** Returns the last request to the model. */
    async function talk(home: string, prompt: string, flags: string[] = []): Promise<string> {
      await mkdir(`${root}/${home}/shop`, { recursive: true });
      await ask(name, { home: `${root}/${home}`, hooks }, model, prompt, { flags });
      return model.requests.at(-1) ?? "";
    }
    async function resumed(home: string, id: string, prompt: string): Promise<string> {
      const command = await ledger(home, "resume", id);
      return await talk(home, prompt, command.trim().split(" ").slice(-2));
    }
    const ids = async (): Promise<string[]> =>
      (await client.conversations()).conversations.map(({ id }) => id);
    async function prompts(id: string): Promise<unknown[]> {
      const { messages } = await client.conversation(id);
      return messages
        .filter(({ role, dropped }) => role === "user" && !dropped)
        .map(({ parts }) => parts[0]?.text);
    }

    await Bun.write(`${root}/first/shop/note.txt`, `The gates are unlocked. ${githubToken}\n`);
    const { read, delegation } = tools[name];
    steps.push({ calls: [read("note.txt")] }, { calls: [delegation] }, { text: "It opens at nine." });
    await talk("first", "Harbour?");
    const [id = ""] = await ids();

    await rm(`${root}/first/.${name}/${name === "claude" ? "projects" : "sessions"}`, { recursive: true });
    expect(await resumed("first", id, "Puffins?")).toMatch(/Harbour\?.*unlocked.*opens at nine/);
    expect(await resumed("second", id, "Ferries?")).toMatch(/Harbour\?.*opens at nine.*Puffins\?/);
    expect(await prompts(id)).toEqual(["Harbour?", "Puffins?", "Ferries?"]);
    expect(await ids()).toEqual([id]);

    const session = id.slice(-36);
    const forking = { claude: ["--resume", session, "--fork-session"], codex: ["fork", session] };
    await talk("second", "Sundays?", forking[name]);
    const fork = (await ids()).find((each) => each !== id) ?? "";

    for (const entry of await Array.fromAsync(client.get(id)))
      if (/Puffins|unlocked|Goodbye/.test(entry.text())) await client.erase(id, Number(entry.sequence));
    const request = await resumed("third", id, "Tides?");
    expect(request).toMatch(/Harbour\?.*opens at nine.*Ferries\?/);
    expect(request).not.toMatch(/Puffins|unlocked/);
    expect(await prompts(id)).toEqual(["Harbour?", "Ferries?", "Tides?"]);
    expect(await resumed("fourth", fork, "Mondays?")).toMatch(/Harbour\?.*Ferries\?.*Sundays\?/);

    await client.erase(id, 1);
    expect(await resumed("fifth", id, "Winds?")).toMatch(/Harbour\?.*Tides\?/);
    expect(await ids()).toHaveLength(2);
    await ledger("fifth", "erase", "--conversation", id, "--no-related", "--yes");
    expect(await resumed("sixth", fork, "Fridays?")).toMatch(/Sundays\?.*Mondays\?/);
  },
  300_000,
);
