/**
 * Some instrumentations put the messages of a span into log records, which may arrive before or after it.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";
import type { Message } from "../../message.ts";
import { agentContentsOf } from "./coding-agents/records.ts";
import { unknownDialect } from "./span-caveats.ts";
import { contentsOf, type Side, type SpanContents } from "./span-contents.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

const emptySpan: TelemetryRecord = { record: {}, attributes: {}, resourceAttributes: {} };

export function contentsOfLog(log: TelemetryRecord): SpanContents {
  return agentContentsOf(log) ?? contentsOf(emptySpan, [log]);
}

/** A span's own messages come before those of its log records, unless they are guessed. `isGuessedCall`: so is all else on the span. */
export function withLogs(
  own: SpanContents,
  logs: readonly SpanContents[],
  isGuessedCall: boolean,
): SpanContents {
  if (logs.length === 0) return own;
  const isGuess = ({ text }: Caveat): boolean => text === unknownDialect.text;
  const isSaid = ({ role }: Message): boolean => role !== "system";
  const hasGuess = own.caveats.some(isGuess);
  const sideOf = (name: "input" | "output"): Side => {
    const sides = logs.map((log) => log[name]);
    const logged = sides.flatMap(({ messages }) => messages);
    const isReplaced = !own[name].messages.some(isSaid) || (hasGuess && logged.some(isSaid));
    if (logged.length === 0 || !isReplaced) return own[name];
    const instructions =
      logged[0]?.role === "system" ? [] : own[name].messages.filter(({ role }) => role === "system");
    return { ...own[name], messages: [...instructions, ...logged], isCut: sides.some(({ isCut }) => isCut) };
  };
  const [input, output] = [sideOf("input"), sideOf("output")];
  const keepsGuess = isGuessedCall || input === own.input || output === own.output;
  return {
    ...own,
    input,
    output,
    finish: [own, ...logs].find(({ finish }) => finish)?.finish,
    failures: [...logs, own].flatMap(({ failures }) => failures),
    otherChoices: [own, ...logs].flatMap(({ otherChoices }) => otherChoices),
    caveats: [own, ...logs].flatMap(({ caveats }) => caveats).filter((each) => keepsGuess || !isGuess(each)),
  };
}
