/**
 * The value of each field `step.NAME`. A question looks its readers up once, and applies them to each step.
 *
 * @module
 */

import { labelFieldPrefix, labelNameOfField } from "../../core/label-filter.ts";
import { areSameLabels, type Labels, splitLabel, valuesOfLabel } from "../../core/labels.ts";
import type { Row } from "./row.ts";
import { noUser } from "../message.ts";
import { type Pricer, roundedCost } from "../prices/pricer.ts";
import { type StepFields, stepFieldNames } from "./step-field-names.ts";
import type { StepRow } from "./step-rows.ts";

/** The values that all steps of a conversation share. */
export interface Chat {
  /** That of the stored half, if the chat is both stored and traced. */
  readonly id: string;
  readonly source: string | undefined;
  /** With those of its twins, if it names none itself or they name several. */
  readonly users: readonly string[];
  /** The ids of the other halves. */
  readonly twins: readonly string[];
}

/** A conversation as questions about steps use it: a row of the catalog, or one that was read just now. */
export type Half = Pick<
  Row,
  "id" | "source" | "users" | "twins" | "doubtful" | "steps" | "notices" | "overlaps"
>;

export type StepTime = Pick<StepRow, "timeMs" | "restNs">;
/** Undefined if the step lacks the field. */
export type StepValue = string | number | undefined;
export type StepReader = (step: StepRow, chat: Chat) => StepValue;

/** Longer names are cut. */
export const valueLengthMax = 1000;
const nsPerMs = 1_000_000n;
/** Beyond all years of four digits. Differences of such times are exact. */
const timeMsMax = 2 ** 50;
const printedTimeMsMax = Date.UTC(9999, 0);

const readers: Readonly<Record<string, StepReader>> = {
  "step.conversation": (_, chat) => chat.id,
  "step.user": userOfStep,
  "step.source": (_, chat) => chat.source,
  "step.kind": (step) => step.kind,
  "step.status": (step) => step.status,
  "step.tool": (step) => step.tool,
  "step.model": (step) => step.model,
  "step.agent": (step) => step.agent,
  "step.input_tokens": ({ tokens }) => tokens?.input,
  "step.output_tokens": ({ tokens }) => tokens?.output,
  "step.cached_tokens": ({ tokens }) => tokens?.cached,
  "step.cache_write_tokens": ({ tokens }) => tokens?.cacheWritten,
  "step.reasoning_tokens": ({ tokens }) => tokens?.reasoning,
  "step.total_tokens": ({ tokens }) => tokens && tokens.input + tokens.output,
  "step.cost": (step) => step.cost,
  "step.time": ({ timeMs }) => (timeMs < printedTimeMsMax ? new Date(timeMs).toISOString() : undefined),
  "step.duration_ms": (step) => step.durationMs,
  "step.error": (step) => step.error,
  "step.finish": (step) => step.finish,
} satisfies Record<Exclude<(typeof stepFieldNames)[number], "step.spend">, StepReader>;

export function chatOf(half: Half, relatives: ReadonlyMap<string, Half>): Chat {
  if (half.twins.length === 0) return half;
  const [id = half.id, ...twins] =
    half.source === "otel" ? [...half.twins, half.id] : [half.id, ...half.twins];
  const ofTwins = half.twins.flatMap((twin) => relatives.get(twin)?.users ?? []);
  const users =
    half.users.length > 0 && ofTwins.length <= 1 ? half.users : [...new Set([...half.users, ...ofTwins])];
  return { id, source: half.source, users, twins };
}

/** Of a label with several values it reads the first. */
export function stepReader(field: string, pricer: Pricer): StepReader {
  const readLabel = labelReader(field);
  if (readLabel !== undefined) return (step) => readLabel(step)[0];
  if (field === "step.spend") return (step) => spendValueOf(step, pricer);
  return readers[field] ?? (() => undefined);
}

/** Returns undefined unless the field is a label. Most steps have the labels of the step before, and cost little. */
export function labelReader(field: string): ((step: StepRow) => readonly string[]) | undefined {
  const name = labelNameOfField(field);
  if (name === undefined) return undefined;
  let last: Labels | undefined;
  let values: readonly string[] = [];
  return ({ labels }) => {
    if (!areSameLabels(labels, last)) values = valuesOfLabel(labels, name);
    last = labels;
    return values;
  };
}

export function stepValuesOf(field: string, step: StepRow, chat: Chat, pricer: Pricer): readonly string[] {
  return labelReader(field)?.(step) ?? [stepReader(field, pricer)(step, chat) ?? []].flat().map(String);
}

function spendValueOf(step: StepRow, pricer: Pricer): number | undefined {
  const cost = pricer.costOf(step);
  return step.cost ?? (cost && roundedCost(cost));
}

export function userOf({ users }: Pick<Chat, "users">): string | undefined {
  return users[0] && userValueOf(users[0]);
}

export function userOfStep({ user }: Pick<StepRow, "user">, chat: Pick<Chat, "users">): string | undefined {
  if (user === undefined) return userOf(chat);
  return user === noUser ? undefined : user;
}

/** Returns the id as a step has it. */
export function userValueOf(user: string): string {
  return user.slice(0, valueLengthMax).toWellFormed();
}

/** Returns all fields as texts, for an answer. Several values of a label are a list in JSON. */
export function stepFieldsOf(step: StepRow, chat: Chat, pricer: Pricer): StepFields {
  const fields: Record<string, string> = {};
  for (const name of stepFieldNames) {
    const value = stepReader(name, pricer)(step, chat);
    if (value !== undefined) fields[name] = String(value);
  }
  for (const name of new Set(step.labels?.map((label) => splitLabel(label).name))) {
    const [first = "", ...others] = valuesOfLabel(step.labels, name);
    fields[labelFieldPrefix + name] = others.length === 0 ? first : JSON.stringify([first, ...others]);
  }
  return fields;
}

export function stepTimeOf(timeNs: bigint): StepTime {
  const restNs = ((timeNs % nsPerMs) + nsPerMs) % nsPerMs;
  const timeMs = Number((timeNs - restNs) / nsPerMs);
  return { timeMs: Math.min(Math.max(timeMs, -timeMsMax), timeMsMax), restNs: Number(restNs) };
}

export function timeNsOf({ timeMs, restNs }: StepTime): bigint {
  return BigInt(timeMs) * nsPerMs + BigInt(restNs);
}

export function isBefore(one: StepTime, other: StepTime): boolean {
  return one.timeMs < other.timeMs || (one.timeMs === other.timeMs && one.restNs < other.restNs);
}
