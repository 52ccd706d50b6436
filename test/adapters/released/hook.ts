import { AgentHome } from "../../cli/hook/agent-home.ts";
import { readRecording } from "../../coding-agents/recordings.ts";
import { compilerSettings } from "../../support/server-process.ts";
import type { Scenario, Setup } from "./scenario.ts";
import { storedEntries } from "./stored-entries.ts";

const claudeLines = ["Water the ferns", `My token is ghp_${"a1B2".repeat(9)}`, "And the moss"].map(
  (content, at) =>
    JSON.stringify({
      type: "user",
      sessionId: "hooked",
      uuid: `line-${at}`,
      parentUuid: at === 0 ? null : `line-${at - 1}`,
      cwd: "/shed",
      timestamp: `2026-01-02T03:04:0${at}.000Z`,
      message: { role: "user", content },
    }),
);

/** Runs each agent's hook in a new home, which has no notes of earlier runs. The last line of each transcript is added later. */
async function runHooks({ executable, url }: Setup, { isGrown }: { isGrown: boolean }): Promise<void> {
  using home = new AgentHome(url);
  const env = { ...compilerSettings, ...home.env };
  const transcripts = {
    claude: { ".claude/projects/-shed/hooked.jsonl": claudeLines.join("\n") },
    codex: readRecording("codex").files,
    gemini: readRecording("gemini").files,
  };
  for (const [agent, files] of Object.entries(transcripts))
    for (const [name, text] of Object.entries(files)) {
      const path = `${home.path}/${name}`;
      if (!name.endsWith(".jsonl")) {
        await Bun.write(path, text);
        continue;
      }
      const lines = text.trimEnd().split("\n");
      await Bun.write(path, `${(isGrown ? lines : lines.slice(0, -1)).join("\n")}\n`);
      const stdin = Buffer.from(JSON.stringify({ transcript_path: path }));
      const hook = Bun.spawn([executable, "hook", agent], { env, stdin, stderr: "pipe" });
      const complaints = await hook.stderr.text();
      if (complaints !== "") throw new Error(complaints);
    }
}

export const hookedTranscripts: Scenario = {
  since: "0.4.0",
  write: (setup) => runHooks(setup, { isGrown: false }),
  read: ({ client }) =>
    Promise.all(["claude/-shed/", "codex/", "gemini/"].map((prefix) => storedEntries(client, prefix))),
  retry: (setup) => runHooks(setup, { isGrown: false }),
  resume: (setup) => runHooks(setup, { isGrown: true }),
};
