/** The real Codex and Gemini CLI, with the setting that `hook --print-config` prints. */

import { mkdtemp, rm } from "node:fs/promises";
import { expect } from "bun:test";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientPort } from "../../src/readers/client-port.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { releaseTest } from "../support/release-tier.ts";
import { startServerProcess } from "../support/server-process.ts";
import { agentNames, ask, converse, prompts } from "./programs.ts";
import { expectConversation } from "./recordings.ts";
import { startModel } from "./stand-in-model.ts";

releaseTest.each([...agentNames])(
  "the hook keeps a conversation of %s, and tells the next one of it",
  async (name) => {
    const installed = await capture([bun, "install", "--frozen-lockfile"], { cwd: import.meta.dir });
    expect(installed.exitCode, installed.report).toBe(0);
    await using held = new AsyncDisposableStack();
    // Codex does not run its tools with a home in /tmp or /dev.
    const home = await mkdtemp("/var/tmp/converge-ledger-agent-");
    held.defer(() => rm(home, { recursive: true }));
    const { url } = held.use(await startServerProcess({ data: `${home}/data` }));
    const executable = await builtExecutable();
    const ledger = (...args: string[]): string =>
      Bun.spawnSync([executable, ...args, "--url", url], { env: { HOME: home } }).stdout.toString();
    const placeWith = (...flags: string[]): { home: string; hooks: object } => ({
      home,
      ...(JSON.parse(ledger("hook", name, "--print-config", ...flags)) as { hooks: object }),
    });

    const requests = await converse(name, placeWith());
    const client = createLedgerClient({ url });
    const contexts = await Array.fromAsync(client.list({ prefix: `${name}/` }));
    const [id = ""] = contexts.map(({ contextId }) => contextId).toSorted();
    expectConversation(name, await readConversation(clientPort(client), id), requests.length);
    const files = new Bun.Glob(name === "codex" ? "sessions/**/*.jsonl" : "tmp/*/chats/**/*.jsonl");
    const paths = files.scanSync({ cwd: `${home}/.${name}`, absolute: true });
    expect(ledger("import", ...paths)).toStartWith("0 entries added");

    using model = startModel(() => ({ text: "Hello." }));
    await ask(name, placeWith("--recent", "3"), model, "What did we do?");
    expect(model.requests[0]).toContain(prompts[0] ?? "");
    expect(ledger("conversations", "--source", name)).toContain("\tWhat did we do?\n");
  },
  300_000,
);
