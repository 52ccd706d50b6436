/**
 * The files of a session of Claude Code.
 *
 * @module
 */

import { join, sep } from "node:path";
import type { OutputPiece } from "../../readers/formats/claude/tool-output.ts";
import { firstText } from "../../core/json-values.ts";
import { partsOf } from "../import/erased/stored-sessions.ts";
import { type AgentFile, type AgentFolder, transcriptFile } from "./agent-folder.ts";
import { chainedLines } from "./claude-chain.ts";
import { withOutputFolder } from "./file-references.ts";
import { type Plan, sessionIdOf } from "./plan.ts";
import type { StoredTranscripts } from "./stored-transcripts.ts";

export async function claudePlan(
  stored: StoredTranscripts,
  contextId: string,
  folder: AgentFolder,
): Promise<Plan> {
  const lines = await stored.linesOf(contextId);
  const parts = partsOf(contextId);
  const id = sessionIdOf(contextId, [parts.session, ...lines.map(({ fields }) => fields["sessionId"])]);
  const project = firstText(lines.find(({ fields }) => "cwd" in fields)?.fields["cwd"]);
  // Claude Code finds a session below any project. Below the former one, new lines go to the same context.
  const projectName = (id === parts.session && parts.project) || (project ?? "-");
  const transcript =
    folder.find(`projects/*/${id}.jsonl`) ?? `projects/${projectName.replaceAll(/[^\w-]/g, "-")}/${id}.jsonl`;
  const base = transcript.replace(/\.jsonl$/, "");
  const outputs = `${base}/tool-results`;
  const outputFolder = join(folder.path, outputs) + sep;

  const subagents = await stored.subagentsOf(contextId);
  const members = [
    ...subagents.map((subagent) => ({ ...subagent, path: `${base}/${subagent.name}.jsonl` })),
    { contextId, lines, path: transcript },
  ];
  const files: AgentFile[] = [];
  for (const member of members) {
    const pieces = await stored.outputPiecesOf(member.contextId);
    // The other outputs that a fork names are in the folder of its origin.
    const texts = chainedLines(member.lines).map((json) =>
      pieces.some(({ file }) => json.includes(file)) ? withOutputFolder(json, outputFolder) : json,
    );
    files.push(...outputFiles(outputs, pieces, texts), transcriptFile(member.path, texts));
  }
  return { files, transcript, project, commands: [`claude --resume ${id}`] };
}

/** Leaves out an output if one of its pieces is erased, or the line that names it. */
function outputFiles(folder: string, pieces: readonly OutputPiece[], lines: readonly string[]): AgentFile[] {
  const naming = lines.filter((line) => line.includes("tool-results"));
  return [...Map.groupBy(pieces, ({ file }) => file)].flatMap(([name, own]) => {
    const texts = new Map(own.toSorted((a, b) => a.piece - b.piece).map(({ piece, text }) => [piece, text]));
    const isWhole = texts.size === own[0]?.pieces && naming.some((line) => line.includes(name));
    return isWhole ? { path: `${folder}/${name}`, chunks: [...texts.values()] } : [];
  });
}
