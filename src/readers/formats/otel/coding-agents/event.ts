/**
 * One record of a coding agent's own telemetry. An event may be told by several records, such as a log record and a span.
 *
 * @module
 */

import type { TelemetryProgram } from "../../../../core/telemetry-program.ts";
import { type JsonObject, scalarText } from "../../../../core/json-values.ts";

/** Has no contents, so an outline can keep it. */
export interface AgentEvent {
  readonly program: TelemetryProgram;
  /** `start` begins a thread, and `request` a call whose usage is logged later. `other` tells nothing of the conversation. */
  readonly kind: "start" | "prompt" | "request" | "call" | "answer" | "tool" | "compaction" | "other";
  /** Is equal in the records of one event, each of which has another `layer`. */
  readonly key?: string | undefined;
  readonly layer?: string | undefined;
  /** Of the model's call that this is, or that has given the answer or asked for the tool. */
  readonly requestId?: string | undefined;
  readonly agent?: string | undefined;
  /** Is equal in an answer and its call, of which only the call may have the subagent's name. */
  readonly speaker?: string | undefined;
  readonly isSideCall?: true | undefined;
  /** True for a prompt that runs a command, which may not ask the model. */
  readonly isCommand?: boolean | undefined;
  readonly provider?: string | undefined;
  /** Tells apart the log records of one millisecond. */
  readonly serial?: number | undefined;
}

export interface EventDetails extends Omit<AgentEvent, "program"> {
  /** The record's facts under the names of the GenAI conventions. */
  readonly conventional?: JsonObject;
  /** Of the work that a log record is written after. */
  readonly durationMs?: number | undefined;
  /** Of a prompt or an answer. Missing if it is redacted. */
  readonly text?: string | undefined;
  /** Of a tool. */
  readonly input?: unknown;
  readonly output?: unknown;
  readonly isRejected?: boolean;
  /** Set if the call or the tool has failed. Empty if no text is sent. */
  readonly error?: string | undefined;
}

export const otherEvent: EventDetails = { kind: "other" };
/** The key of a failed call, which has no id. */
export const failureKey = "failure";

/** Both programs write numbers and flags as strings in some records. */
export function numberOf(value: unknown): number | undefined {
  const number = Number(scalarText(value) || Number.NaN);
  return number >= 0 && number < Infinity ? number : undefined;
}

export function isFalse(value: unknown): boolean {
  return value === false || value === "false";
}

export function unlessRedacted(value: unknown): string | undefined {
  return typeof value === "string" && !/^(?:<REDACTED>|\[REDACTED\]|)$/.test(value) ? value : undefined;
}

export function toolAttributes(name: unknown, callId: unknown): JsonObject {
  return { "gen_ai.tool.name": name, "gen_ai.tool.call.id": callId };
}
