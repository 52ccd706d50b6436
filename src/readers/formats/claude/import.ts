/**
 * Transcripts of Claude Code, in the contexts and under the keys of the session store in `adapters/claude-agent`.
 *
 * @module
 */

import { encodeName } from "../../../adapters/names.ts";
import { projectNameOf } from "../../files/paths.ts";
import { Fields } from "../record-fields.ts";
import { jsonContents, type Shape } from "../import-shape.ts";

const transcriptPath = /\/projects\/([^/]+)\/([\da-f-]{36})(?:\/(subagents\/.+))?\.jsonl$/;

/** A transcript may begin with such lines, which have no working directory. */
export function isBookkeeping(fields: Fields): boolean {
  const names = ["sessionId", "leafUuid", "messageId"];
  return fields.members.has("type") && names.some((name) => fields.members.has(name)) && !isTurn(fields);
}

export function isTurn(fields: Fields): boolean {
  return ["type", "sessionId", "uuid", "parentUuid"].every((name) => fields.members.has(name));
}

export function isTranscriptPath(path: string): boolean {
  return transcriptPath.test(path.replaceAll("\\", "/"));
}

/** The path of the file names the session. Outside Claude's folder the lines do, beginning with `firstTurn`. */
export function claudeShape(path: string, firstTurn: Fields | undefined): Shape {
  const [, project, session = "", subpath] = transcriptPath.exec(path.replaceAll("\\", "/")) ?? [];
  const fixed = project === undefined ? undefined : contextOf(project, session, subpath);
  let turn = firstTurn;
  return (json) => {
    const fields = new Fields(json);
    if (isTurn(fields) && fields.text("sessionId") !== turn?.text("sessionId")) turn = fields;
    const context = fixed ?? (turn && contextOfTurn(turn));
    const key = `line:${encodeName(fields.text("type") ?? "")}`;
    return [{ ...jsonContents(json), context, prefix: "claude/", key, fields, kind: "transcript" }];
  };
}

function contextOfTurn(turn: Fields): string {
  const project = projectNameOf(turn.text("cwd") ?? "/");
  const agent = turn.text("isSidechain") === "true" ? turn.text("agentId") : undefined;
  return contextOf(project, turn.text("sessionId") ?? "-", agent && `subagents/agent-${agent}`);
}

function contextOf(project: string, session: string, subpath: string | undefined): string {
  return [project, session, ...(subpath === undefined ? [] : [subpath])].map(encodeName).join("/");
}
