import { existsSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { quote } from "../../core/errors.ts";
import { safeJson } from "../../core/utf8.ts";
import { entryUnlessContext } from "../entry-or-context.ts";
import { agentHomes } from "../hook/agent-homes.ts";
import { partsOf } from "../import/erased/stored-sessions.ts";
import { quoted } from "../mcp-host-config.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { countText, escapePaths } from "../text.ts";
import { AgentFolder } from "./agent-folder.ts";
import { claudePlan } from "./claude-plan.ts";
import { codexPlan } from "./codex-plan.ts";
import { isSessionId } from "./plan.ts";
import { StoredTranscripts } from "./stored-transcripts.ts";

const planners = { claude: claudePlan, codex: codexPlan };

/** Writes the files of a conversation that its agent lacks, and prints the command that continues it. */
export async function resume(session: Session, given: string): Promise<void> {
  const { client, io, json, signal } = session;
  const stored = new StoredTranscripts(session);
  const { id, source } = await client.conversation(await contextOf(session, stored, given), { signal });
  if (source !== "claude" && source !== "codex")
    throw new Error(
      `${quote(id)} has the source ${quote(source)}, and only conversations of Claude Code and Codex can be resumed; ` +
        '"converge-ledger show" prints it for any agent to read',
    );
  const folder = new AgentFolder(agentHomes(io.env)[source]);
  const plan = await planners[source](stored, id, folder);
  const written = await folder.add(plan.files, signal);

  const transcript = join(folder.path, plan.transcript);
  const isNew = written.includes(transcript);
  const { project = "" } = plan;
  const hasProject = isAbsolute(project) && !/\p{C}/u.test(project) && existsSync(project);
  const command = [...(hasProject ? [`cd ${quoted(project)}`] : []), ...plan.commands].join(" && ");
  const tell = (kind: string, text: string): Promise<void> => notify(session, kind, escapePaths(text));
  if (written.length > 0 && !json)
    await tell("written", `wrote ${countText(written.length, "file", "files")} below ${folder.path}`);
  if (!isNew)
    await tell(
      "exists",
      `${transcript} exists and stays as it is; to get the stored version, move it away first`,
    );
  if (isNew && stored.lostLines > 0)
    await tell(
      "incomplete",
      `left out as erased or not stored: ${countText(stored.lostLines, "line", "lines")}`,
    );
  if (partsOf(id).prefix !== `${source}/`)
    await tell("other-prefix", `the hook and sync would store it once more, below ${source}/`);
  if (!hasProject)
    await tell("moved", "its working folder is not on this machine: run this in the folder of the project");
  await io.stdout.write(`${json ? safeJson({ id, source, transcript, written, command }) : command}\n`);
}

async function contextOf(session: Session, stored: StoredTranscripts, given: string): Promise<string> {
  if (!isSessionId(given)) return (await entryUnlessContext(session, given))?.contextId ?? given;
  const found = await stored.contextsOf("", given);
  if (found.length > 1)
    throw new Error(
      `several conversations have this session; give one of ${found.map((id) => quote(id)).join(", ")}`,
    );
  return found[0] ?? given;
}
