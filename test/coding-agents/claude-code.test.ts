/** The real Claude Code, with the settings that `hook --print-config` and `mcp --print-config` print. */

import { mkdirSync } from "node:fs";
import { expect } from "bun:test";
import {
  type Answer,
  claudeCode,
  environmentOf,
  standInModel,
} from "../adapters/claude-agent/claude-code.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { releaseTest } from "../support/release-tier.ts";
import { runExecutable } from "../support/server-process.ts";

const githubToken = `ghp_${"a1B2".repeat(9)}`;

releaseTest(
  "a second run of Claude Code recalls the first, which is proved in one file",
  async () => {
    using folder = temporaryDirectory();
    const home = folder.path;
    const ledger = async (...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await runExecutable(args, { env: { HOME: home }, cwd: home });
      expect(code, stderr).toBe(0);
      return stdout;
    };
    await Bun.write(`${home}/.claude/settings.json`, await ledger("hook", "--print-config", "--recent", "3"));
    await Bun.write(`${home}/mcp.json`, await ledger("mcp", "--print-config"));
    await Bun.write(`${home}/shop/note.txt`, `The gates are unlocked at nine. ${githubToken}\n`);

    /** Runs Claude Code in a project, and returns its requests to the model. */
    async function ask(
      project: string,
      prompt: string,
      next: (request: string) => Answer,
    ): Promise<string[]> {
      const requests: string[] = [];
      await using model = standInModel((request) => {
        requests.push(JSON.stringify(request));
        return next(requests.at(-1) ?? "");
      });
      mkdirSync(`${home}/${project}`, { recursive: true });
      const flags = ["--mcp-config", `${home}/mcp.json`, "--allowedTools", "Read,Agent,mcp__ledger"];
      await using child = Bun.spawn([claudeCode, "-p", prompt, ...flags], {
        cwd: `${home}/${project}`,
        env: environmentOf(home, model.url),
        stdio: ["ignore", "ignore", "pipe"],
      });
      expect([await child.stderr.text(), await child.exited]).toEqual(["", 0]);
      return requests;
    }

    const delegation = { description: "Count", prompt: "Count the boats", run_in_background: false };
    const steps: Answer[] = [
      { name: "Read", input: { file_path: `${home}/shop/note.txt` } },
      { name: "Agent", input: delegation },
      "Seven boats.",
      "The harbour opens at nine.",
    ];
    await ask("shop", "When does the harbour open?", () => steps.shift() ?? "Done.");
    const [id = ""] = (await ledger("memory", "conversations", "claude/")).match(/^claude\/\S+/m) ?? [];
    const shown = await ledger("memory", "show", id);
    for (const text of [
      "harbour open?",
      "nine. [redacted:github-token]",
      "Count the boats",
      "opens at nine.",
    ])
      expect(shown).toContain(text);
    expect(await ledger("memory", "ls", `${id}/`)).toContain("/subagents%2Fagent-");

    const [foreign] = await ask("garden", "Are the garden gates unlocked?", () => "No.");
    expect(foreign).not.toContain("harbour");

    const requests = await ask("shop", "What did we find out?", (request) => {
      const prefix = /one of the prefixes (claude\/[\w-]+\/)/.exec(request)?.[1];
      const input = { query: "gates unlocked", prefix };
      return request.includes('"tool_result"') ? "I remember." : { name: "mcp__ledger__recall", input };
    });
    expect(requests[0]).toMatch(/<ledger-data>.*When does the harbour open\?.*<\/ledger-data>/);
    expect(requests[0]).not.toContain("gates are unlocked");
    expect(requests[1]).toContain("The gates are unlocked at nine.");
    expect(requests.join()).not.toMatch(/garden gates|ghp_/);

    const [second = ""] = (await ledger("memory", "conversations")).match(/^claude\/\S+/m) ?? [];
    await ledger("memory", "erase", "--conversation", second);
    await ledger("hook", "--catch-up");
    expect(await ledger("memory", "dump")).not.toContain("What did we find out?");

    const transcripts = new Bun.Glob("projects/**/*.jsonl").scanSync({
      cwd: `${home}/.claude`,
      absolute: true,
    });
    expect(await ledger("memory", "import", ...transcripts)).toStartWith("0 entries added");

    await ledger("memory", "prove", "--conversation", id, "-o", "chat.html");
    await Bun.write(`${home}/memory.vkey`, await ledger("memory", "key"));
    expect(await ledger("verify", "chat.html", "--key", "memory.vkey")).toContain(
      "The harbour opens at nine.",
    );
  },
  300_000,
);
