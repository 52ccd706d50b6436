/**
 * Records the transcripts of the real programs for the lower tiers: `bun install` in this folder, then `bun record.ts harbour`
 * or `bun record.ts ferry`.
 *
 * @module
 */

import { mkdtemp, rm } from "node:fs/promises";
import { saveRecording } from "../recordings/recordings.ts";
import manifest from "./package.json" with { type: "json" };
import { leadFerry } from "./ferry.ts";
import { type AgentName, agentNames, converse, type ProgramName } from "./programs.ts";
import { importedContexts, recordedContexts } from "./recordings.ts";
import { transcriptsIn } from "./transcript-files.ts";

const programs = {
  claude: { library: "Claude Code", packageName: "@anthropic-ai/claude-code" },
  codex: { library: "Codex", packageName: "@openai/codex" },
  gemini: { library: "Gemini CLI", packageName: "@google/gemini-cli" },
};
const installed: Record<string, string> = manifest.devDependencies;

// Codex does not run its tools with a home in /tmp or /dev.
const homes = await mkdtemp("/var/tmp/converge-ledger-agent-");
if (process.argv[2] === "harbour")
  for (const name of agentNames) await recordHarbour(name, `${homes}/${name}`);
else for (const name of ["claude", ...agentNames] as const) await recordFerry(name, `${homes}/${name}`);
await rm(homes, { recursive: true });

async function recordHarbour(name: AgentName, home: string): Promise<void> {
  const requests = await converse(name, { home, hooks: {} });
  const head = { context: `${name}/chat`, modelCalls: requests.length, files: await transcriptsIn(home) };
  const contexts = new Map(
    Array.from(await recordedContexts(name, head), ([id, entries]) => [`${name}/${id}`, entries]),
  );
  await saveRecording({ scenario: "harbour", name }, { head, contexts });
}

/** Saves the conversation, its fork and Codex's review as a recording each. */
async function recordFerry(name: ProgramName, home: string): Promise<void> {
  const { log, path } = await leadFerry(name, { home, hooks: {} });
  const files = await transcriptsIn(home);
  const transcript = files[path] ?? "";
  const { library, packageName } = programs[name];
  const truth = {
    library,
    versions: { [packageName]: installed[packageName] ?? /"version":"([\d.]+)"/.exec(transcript)?.[1] ?? "" },
    shapes: ["subagent", "parallel tools", "failure", "rejection", "shortened history"],
    ...log,
    ...(name === "gemini" && {
      untold: { failures: "Without a terminal, a failed request only removes its question." },
    }),
  };
  const [original] = (await importedContexts({ [path]: transcript })).keys();
  const sessions = Map.groupBy(await importedContexts(files), ([id]) => id.replace(/\/.*/, ""));
  for (const [session, members] of sessions) {
    const scenario = session === original ? "ferry" : members.length > 1 ? "review" : "ferry-fork";
    const context = `${name}/${scenario}`;
    const contexts = new Map(members.map(([id, entries]) => [id.replace(session, context), entries]));
    await saveRecording(
      { scenario, name },
      { head: { context, ...(session === original && { truth }) }, contexts },
      home,
    );
  }
}
