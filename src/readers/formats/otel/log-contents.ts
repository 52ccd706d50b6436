/**
 * Some instrumentations put the messages of a span into log records, which may arrive before or after it.
 *
 * @module
 */

import { agentContentsOf } from "./coding-agents/records.ts";
import { contentsOf, type Side, type SpanContents } from "./span-contents.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

const emptySpan: TelemetryRecord = { record: {}, attributes: {}, resourceAttributes: {} };

export function contentsOfLog(log: TelemetryRecord): SpanContents {
  return agentContentsOf(log) ?? contentsOf(emptySpan, [log]);
}

/** A span's own messages come before those of its log records. */
export function withLogs(own: SpanContents, logs: readonly SpanContents[]): SpanContents {
  if (logs.length === 0) return own;
  const sideOf = (name: "input" | "output"): Side => {
    const sides = logs.map((log) => log[name]);
    const logged = sides.flatMap(({ messages }) => messages);
    if (logged.length === 0 || own[name].messages.some(({ role }) => role !== "system")) return own[name];
    const instructions = logged[0]?.role === "system" ? [] : own[name].messages;
    return { ...own[name], messages: [...instructions, ...logged], isCut: sides.some(({ isCut }) => isCut) };
  };
  return {
    ...own,
    input: sideOf("input"),
    output: sideOf("output"),
    finish: [own, ...logs].find(({ finish }) => finish)?.finish,
    failures: [...logs, own].flatMap(({ failures }) => failures),
    otherChoices: [own, ...logs].flatMap(({ otherChoices }) => otherChoices),
    caveats: [own, ...logs].flatMap(({ caveats }) => caveats),
  };
}
