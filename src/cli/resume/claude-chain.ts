/**
 * Claude Code loads a history by following each line to its parent, so an erased line would cut off all before it.
 *
 * @module
 */

import { firstText, type JsonObject } from "../../core/json-values.ts";
import { standIn } from "./stand-ins.ts";
import type { StoredLine } from "./stored-transcripts.ts";

/** Returns the stored lines unchanged, with a stand-in for each lost one. */
export function chainedLines(lines: readonly StoredLine[]): string[] {
  const known = new Set(lines.map(({ fields }) => fields["uuid"]));
  const texts: string[] = [];
  /** The positions of the stand-ins without a uuid. */
  const gaps: number[] = [];
  let lastUuid: string | null = null;
  let lastTurn = lines.find(isWholeTurn)?.fields ?? {};
  for (const line of lines) {
    const { type, uuid, parentUuid, leafUuid } = line.fields;
    const named = firstText(type === "last-prompt" ? leafUuid : parentUuid);
    const gap = named === undefined || known.has(named) ? undefined : gaps.pop();
    if (gap !== undefined) {
      texts[gap] = linkOf(named, lastUuid, lastTurn);
      known.add(named);
    }
    if (line.json !== undefined) texts.push(line.json);
    else if (uuid !== undefined) texts.push(linkOf(uuid, parentUuid, lastTurn));
    else {
      gaps.push(texts.length);
      texts.push(standIn({ type: "erased" }));
    }
    lastUuid = firstText(uuid) ?? lastUuid;
    if (isWholeTurn(line)) lastTurn = line.fields;
  }
  return texts;
}

function isWholeTurn({ json, fields }: StoredLine): boolean {
  return json !== undefined && "uuid" in fields;
}

/** Claude Code shows such a line to the person, and does not send it to the model. */
function linkOf(uuid: unknown, parentUuid: unknown, neighbour: JsonObject): string {
  const { sessionId, isSidechain, agentId, cwd, timestamp } = neighbour;
  const notice = { type: "system", subtype: "informational", level: "info", content: "[erased]" };
  return standIn({ parentUuid, isSidechain, agentId, ...notice, uuid, timestamp, cwd, sessionId });
}
