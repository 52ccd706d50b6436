/**
 * Gives a record of a coding agent the facts and contents of a span.
 *
 * @module
 */

import { defined } from "../../../../core/defined.ts";
import { firstText } from "../../../../core/json-values.ts";
import { lastResult } from "../../../../core/last-result.ts";
import { programOf } from "../../../../core/telemetry-program.ts";
import { jsonOf, type Message } from "../../../message.ts";
import { textMessage } from "../../coding-agents.ts";
import type { Side, SpanContents } from "../span-contents.ts";
import type { SpanFacts } from "../span-facts.ts";
import { nanosecondsOf, type TelemetryRecord } from "../telemetry-record.ts";
import { claudeEventOf } from "./claude-events.ts";
import { codexEventOf } from "./codex-events.ts";
import { type AgentEvent, type EventDetails, numberOf } from "./event.ts";

type FactsReader = (span: TelemetryRecord, timeNs: bigint) => SpanFacts;

const readers = { claude: claudeEventOf, codex: codexEventOf };
const operations: Partial<Record<AgentEvent["kind"], string>> = { call: "chat", tool: "execute_tool" };
const spanKinds: Partial<Record<AgentEvent["kind"], string>> = { call: "llm", tool: "tool" };

/** Returns undefined for the records of other senders. */
export const agentEventOf = lastResult((stored: TelemetryRecord): (AgentEvent & EventDetails) | undefined => {
  const program = programOf(stored.record, stored.attributes);
  return program && { program, ...readers[program](stored) };
});

/** `read` gets the record under the names of the GenAI conventions. A log record stands for a span that ends at `timeNs`. */
export function agentFactsOf(
  stored: TelemetryRecord,
  timeNs: bigint,
  read: FactsReader,
): SpanFacts | undefined {
  const event = agentEventOf(stored);
  if (event === undefined) return undefined;
  const { program, kind, key, layer, requestId, agent, speaker, isSideCall, isCommand, provider } = event;
  const serial = numberOf(stored.attributes["event.sequence"]);
  const operation = { "gen_ai.operation.name": operations[kind] ?? "event" };
  const attributes = { ...stored.attributes, ...defined(event.conventional ?? {}), ...operation };
  const facts = read({ ...stored, attributes }, timeNs);
  const hasStart = nanosecondsOf(stored.record["startTimeUnixNano"]) !== undefined;
  const durationNs = hasStart ? 0 : Math.round((event.durationMs ?? 0) * 1e6);
  return {
    ...facts,
    kind: spanKinds[kind] ?? "other",
    startNs: durationNs < facts.startNs ? facts.startNs - BigInt(durationNs) : facts.startNs,
    isError: event.error !== undefined,
    agentEvent: {
      program,
      kind,
      ...defined({ key, layer, requestId, agent, speaker, isSideCall, isCommand, provider, serial }),
    },
  };
}

/** Returns undefined for the records of other senders. A side has at most one message, with one part. */
export function agentContentsOf(stored: TelemetryRecord): SpanContents | undefined {
  const event = agentEventOf(stored);
  if (event === undefined) return undefined;
  const { isRejected, error } = event;
  return {
    input: sideOf(inputOf(event)),
    output: sideOf(outputOf(event)),
    otherChoices: [],
    documents: [],
    toolState: isRejected === true ? "rejected" : undefined,
    failures: error ? [{ message: error, stack: "" }] : [],
    errorType: undefined,
    history: [],
    caveats: [],
  };
}

function sideOf(message: Message | undefined): Side {
  return { messages: message === undefined ? [] : [message], value: undefined };
}

function inputOf({ kind, text, input, conventional }: EventDetails): Message | undefined {
  if (kind === "prompt" && text !== undefined) return textMessage("user", text);
  if (input === undefined) return undefined;
  const name = firstText(conventional?.["gen_ai.tool.name"]) ?? "";
  return { role: "assistant", parts: [{ kind: "call", id: "", name, arguments: jsonOf(input) }] };
}

function outputOf({ kind, text, output, error }: EventDetails): Message | undefined {
  if (kind === "answer" && text !== undefined) return textMessage("assistant", text);
  if (output === undefined) return undefined;
  const isError = error !== undefined;
  return { role: "tool", parts: [{ kind: "result", callId: "", value: jsonOf(output), isError }] };
}
