/**
 * The SDK reads a history by following each line to its parent, so an erased line would cut off all before it.
 *
 * @module
 */

import type { SessionEntry } from "./contract.ts";

/** Returns the lines with a stand-in for each missing parent. The SDK does not send a stand-in to the model. */
export function withStandIns(lines: readonly SessionEntry[]): SessionEntry[] {
  const known = new Set(lines.map(({ uuid }) => uuid));
  const chained: SessionEntry[] = [];
  let previous: SessionEntry | undefined;
  for (const line of lines) {
    const named = line[line.type === "last-prompt" ? "leafUuid" : "parentUuid"];
    if (previous !== undefined && typeof named === "string" && !known.has(named)) {
      known.add(named);
      chained.push(standIn(named, previous));
    }
    chained.push(line);
    if (typeof line.uuid === "string") previous = line;
  }
  return chained;
}

function standIn(uuid: string, parent: SessionEntry): SessionEntry {
  const shared = ["sessionId", "isSidechain", "agentId", "cwd", "timestamp"].filter((name) => name in parent);
  return {
    ...Object.fromEntries(shared.map((name) => [name, parent[name]])),
    type: "system",
    subtype: "informational",
    level: "info",
    content: "[erased]",
    uuid,
    parentUuid: parent.uuid,
    ledgerStandIn: true,
  };
}
