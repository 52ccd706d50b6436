import { existsSync } from "node:fs";
import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { Ended, UsageError } from "../errors.ts";
import { agentHomes } from "../hook/agent-homes.ts";
import { type AgentName, agentNames } from "../hook/agents.ts";
import { absoluteFolder } from "../hook/excluded.ts";
import { notify } from "../notices.ts";
import { collect, serverOptions } from "../options.ts";
import { type Session, withSession } from "../session.ts";
import { foldersExcludedByHooks } from "../sync/hook-exclusions.ts";
import type { AgentSummary } from "../sync/summary.ts";
import { escapeText } from "../text.ts";

const grammar = {
  description: "store the whole history of Claude Code, Codex and Gemini CLI; safe to run again",
  arguments: [["[AGENT]", "only this agent", { choices: agentNames }]],
  options: {
    "--exclude <DIR>": { help: "keep nothing of this folder and those below it; repeatable", parse: collect },
    "--dry-run": "count the transcripts that would be read, and store nothing",
    "--keep-secrets": "also store keys, tokens and passwords",
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger memory sync
  converge-ledger memory sync --exclude ~/clients --dry-run
  converge-ledger sync claude --url http://localhost:8080

It looks in ~/.claude, ~/.codex and ~/.gemini, or where CLAUDE_CONFIG_DIR, CODEX_HOME and GEMINI_CLI_HOME say.
Folders that the hook excludes in the settings there are excluded too.
A bad line or file is named, and the rest is stored. The exit code is 1 if a file has failed.`,
} as const satisfies Grammar;

export type SyncOptions = OptionsOf<typeof grammar>;

/** `sync [AGENT]`: stores the lines of all transcripts on this machine that the ledger lacks. */
export const syncCommand = defineCommand(grammar, async ({ io }, only, options) => {
  if (options.exclude?.includes("")) throw new UsageError("--exclude is empty; name a folder");
  const [{ summaryText, totalOf }, { untilSearchable }] = await Promise.all([
    import("../sync/summary.ts"),
    import("../until-searchable.ts"),
  ]);
  await withSession(io, options, async (session) => {
    const { dryRun = false } = options;
    const summaries = await syncAgents(session, only === undefined ? agentNames : [only], options);
    const total = totalOf(summaries);
    if (!dryRun && total.transcripts > 0) await untilSearchable(session, total.added > 0);
    const json = `${JSON.stringify({ ...total, dryRun, agents: summaries })}\n`;
    await io.stdout.write(session.json ? json : summaryText(summaries, dryRun));
    if (total.failed > 0) throw new Ended(1);
  });
});

async function syncAgents(
  session: Session,
  names: readonly AgentName[],
  options: SyncOptions,
): Promise<AgentSummary[]> {
  const { HistorySync } = await import("../sync/history-sync.ts");
  await using sync = new HistorySync(session, options, await excludedFolders(session, options));
  const homes = agentHomes(session.io.env);
  const summaries: AgentSummary[] = [];
  for (const agent of names)
    summaries.push({ agent, folder: homes[agent], ...(await sync.syncAgent(agent, homes[agent])) });
  return summaries;
}

async function excludedFolders(session: Session, { exclude = [] }: SyncOptions): Promise<string[]> {
  const given = exclude.map(absoluteFolder);
  for (const folder of given.filter((each) => !existsSync(each)))
    await notify(
      session,
      "no-folder",
      `--exclude names ${escapeText(folder)}, which does not exist; check its spelling`,
    );
  return [...given, ...foldersExcludedByHooks(session.io.env)];
}
