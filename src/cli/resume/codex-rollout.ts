/**
 * The lines of one thread of Codex, which calls their file a rollout. Newer versions number the lines, and allow no gap.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../core/json-values.ts";
import { sessionIdOf } from "./plan.ts";
import { standIn } from "./stand-ins.ts";
import type { StoredLine } from "./stored-transcripts.ts";

export interface Rollout {
  readonly id: string;
  /** The payload of the first line. */
  readonly header: JsonObject;
  readonly started: Date;
  readonly lines: readonly string[];
}

const uuidLength = 36;
const emptyEvent = { type: "event_msg", payload: { type: "token_count", info: null } };

/** `name` ends with the id of the thread, unless an import has chosen the context. `parentId` is given for a subagent. */
export function rolloutOf(name: string, stored: readonly StoredLine[], parentId?: string): Rollout {
  const first = stored[0]?.fields;
  const storedHeader = first?.["type"] === "session_meta" ? asObject(first["payload"]) : undefined;
  const id = sessionIdOf(name, [storedHeader?.["id"], name.slice(-uuidLength)]);
  const lines = withoutReverted(stored, id);
  const times = [storedHeader?.["timestamp"], ...lines.map(({ fields }) => fields["timestamp"])];
  const started = new Date(times.find(isTime) ?? Date.now());
  const timestamp = started.toISOString();
  const cwd = lines.map(({ fields }) => asObject(fields["payload"])["cwd"]).find(Boolean) ?? "/";
  const header = storedHeader ?? {
    id,
    parent_thread_id: parentId,
    timestamp,
    cwd,
    originator: "converge-ledger",
    cli_version: "0.0.0",
  };

  if (storedHeader === undefined) {
    const json = standIn({ timestamp, type: "session_meta", payload: header });
    lines.splice(0, lines[0]?.json === undefined ? 1 : 0, { json, fields: {} });
  }
  return { id, header, started, lines: numberedLines(lines, timestamp) };
}

/** Returns the stored lines unchanged, with a stand-in for each lost one. */
function numberedLines(lines: readonly StoredLine[], timestamp: string): string[] {
  const texts: string[] = [];
  let nextOrdinal = Infinity;
  let lost = 0;
  for (const { json, fields } of lines) {
    const { ordinal } = fields;
    if (json === undefined) {
      lost += 1;
      continue;
    }
    if (typeof ordinal === "number") {
      for (; lost > 0 && nextOrdinal < ordinal; lost -= 1)
        texts.push(standIn({ timestamp, ordinal: nextOrdinal++, ...emptyEvent }));
      nextOrdinal = ordinal + 1;
    }
    texts.push(json);
  }
  // The other stand-ins come last, where they disturb no numbering.
  while (texts.length < lines.length) {
    const ordinal = Number.isFinite(nextOrdinal) ? nextOrdinal++ : undefined;
    texts.push(standIn({ timestamp, ordinal, ...emptyEvent }));
  }
  return texts;
}

/** After a revert, Codex continues the thread in a further file, which shares the lines before an ordinal. */
function withoutReverted(stored: readonly StoredLine[], id: string): StoredLine[] {
  const lines: StoredLine[] = [];
  for (const line of stored) {
    const payload = asObject(line.fields["payload"]);
    const end = asObject(payload["history_base"])["end_ordinal_exclusive"];
    if (lines.length === 0 || payload["id"] !== id || typeof end !== "number") lines.push(line);
    else {
      const cut = lines.findIndex(({ fields }) => Number(fields["ordinal"]) >= end);
      if (cut > 0) lines.length = cut;
      lines.push({ json: undefined, fields: {} });
    }
  }
  return lines;
}

function isTime(value: unknown): value is string {
  return !Number.isNaN(Date.parse(firstText(value) ?? ""));
}
