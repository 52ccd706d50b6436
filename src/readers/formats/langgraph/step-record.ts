/**
 * The entry that a prune appends before it erases: a line of JSON for each message of the thread, with its time, tokens and other facts,
 * but without its contents. It names no sequence, so it holds in a copy too. See docs/reference/adapter-layouts.md.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { parsed } from "../../../core/payload.ts";
import { utf8Of } from "../../../core/readable-payload.ts";
import { finishes, jsonOf, type Message, type Part, type Tokens } from "../../message.ts";
import { stopNoticeOf } from "../response/failure-texts.ts";

/** The parts of `message` stand in for the erased ones. */
export interface RecordedStep {
  readonly message: Message;
  /** Only without an id. */
  readonly checksum: number | undefined;
}

export interface RecordedSteps {
  /** The time of the last entry that they were read from. */
  readonly asOfNs: bigint;
  readonly steps: readonly RecordedStep[];
}

const nanoseconds = /^\d{1,19}$/;
const prunedText = "erased by a prune";
const prunedValue = jsonOf(prunedText);
const stopped = stopNoticeOf("");
/** Every abridged reading has this much of a text. */
const checkedLength = 128;

export function firstLineOf(asOfNs: bigint): string {
  return `${JSON.stringify({ asOfNs: String(asOfNs) })}\n`;
}

/** `user` is that of a thread in which no message names one. */
export function stepLineOf(message: Message, user: string | undefined): string {
  const { role, messageId, timeNs, parts, isPruned } = message;
  const { originId, agent, isSideCall, labels, dropped, mayBeDropped, isPassed, durationMs } = message;
  const { model, modelAlias, responseId, tokens, cost, finish, hasNoCall } = message;
  const step = {
    role,
    messageId,
    checksum: messageId === undefined && isPruned !== true ? checksumOf(message) : undefined,
    timeNs: timeNs?.toString(),
    user: message.user ?? user,
    ...defined({ originId, agent, isSideCall, labels, dropped, mayBeDropped, isPassed, durationMs }),
    ...defined({ model, modelAlias, responseId, tokens, cost, finish, hasNoCall }),
    parts: outlineOf(parts),
  };
  return `${JSON.stringify(step)}\n`;
}

/** Returns undefined if the payload is malformed. */
export function parseStepRecord(payload: Uint8Array): RecordedSteps | undefined {
  const [first = "", ...lines] = utf8Of(payload)?.trimEnd().split("\n") ?? [];
  const asOfNs = timeIn(asObject(parsed(first))["asOfNs"]);
  const steps = lines.map((line) => recordedStepOf(asObject(parsed(line))));
  return asOfNs !== undefined && steps.every((step) => step !== undefined) ? { asOfNs, steps } : undefined;
}

/** Has 16 bits: with the order of the messages that is enough to find one again, and too little to restore its text. */
export function checksumOf({ parts }: Message): number {
  let sum = 0;
  for (const character of parts.map(checkedTextOf).join(""))
    sum = (Math.imul(sum, 31) + (character.codePointAt(0) ?? 0)) % 65_521;
  return sum;
}

function checkedTextOf(part: Part): string {
  if (part.kind === "text") return part.text.slice(0, checkedLength);
  if (part.kind === "call") return part.name + part.id;
  if (part.kind === "result") return part.callId;
  return part.kind === "data" ? part.label : "";
}

/** Keeps what steps are made of. All contents become one part. */
function outlineOf(parts: readonly Part[]): JsonObject[] {
  const outline = parts.flatMap((part): JsonObject[] => {
    const { kind } = part;
    if (kind === "call") return [{ kind, id: part.id, name: part.name }];
    if (kind === "result")
      return [{ kind, id: part.callId, name: part.name, isError: part.isError, isRejected: part.isRejected }];
    if (kind !== "notice") return [];
    return [{ kind, isError: part.isError, isStop: part.text.startsWith(stopped) || undefined }];
  });
  return outline.length < parts.length ? [{ kind: "contents" }, ...outline] : outline;
}

function recordedStepOf(step: JsonObject): RecordedStep | undefined {
  const role = firstText(step["role"]);
  if (role === undefined) return undefined;
  const flag = (name: string): true | undefined => step[name] === true || undefined;
  const labels = asList(step["labels"]).filter(
    (label): label is string => firstText(label)?.includes("=") === true,
  );
  const message: Message = {
    role,
    parts: asList(step["parts"]).map((part) => standInOf(asObject(part))),
    messageId: firstText(step["messageId"]),
    timeNs: timeIn(step["timeNs"]),
    user: typeof step["user"] === "string" ? step["user"] : undefined,
    originId: firstText(step["originId"]),
    agent: firstText(step["agent"]),
    isSideCall: flag("isSideCall"),
    labels: labels.length > 0 ? labels : undefined,
    dropped: (["removed", "branch"] as const).find((each) => each === step["dropped"]),
    mayBeDropped: flag("mayBeDropped"),
    isPassed: flag("isPassed"),
    durationMs: amountOf(step["durationMs"]),
    model: firstText(step["model"]),
    modelAlias: firstText(step["modelAlias"]),
    responseId: firstText(step["responseId"]),
    tokens: isJsonObject(step["tokens"]) ? tokensOf(step["tokens"]) : undefined,
    cost: amountOf(step["cost"]),
    finish: finishes.find((each) => each === step["finish"]),
    hasNoCall: flag("hasNoCall"),
  };
  return { message, checksum: amountOf(step["checksum"]) };
}

function standInOf({ kind, id, name, isError, isRejected, isStop }: JsonObject): Part {
  const callId = firstText(id) ?? "";
  if (kind === "call") return { kind, id: callId, name: firstText(name) ?? "", arguments: prunedValue };
  const outcome = { isError: isError === true };
  if (kind === "notice")
    return { kind, text: isStop === true ? stopped + prunedText : prunedText, ...outcome };
  if (kind !== "result") return { kind: "data", label: "contents", value: prunedValue };
  return {
    kind,
    callId,
    name: firstText(name),
    value: prunedValue,
    ...outcome,
    isRejected: isRejected === true,
  };
}

function tokensOf(stored: JsonObject): Tokens {
  const { cached, cacheWritten, reasoning, extras, provider, tier, isBilled } = stored;
  const { visual } = asObject(extras);
  return {
    ...countsIn(stored, ["input", "output"]),
    cached: amountOf(cached),
    cacheWritten: amountOf(cacheWritten),
    reasoning: amountOf(reasoning),
    extras: isJsonObject(extras)
      ? {
          ...countsIn(extras, [
            "writtenForAnHour",
            "audioInput",
            "audioCached",
            "audioOutput",
            "webSearches",
          ]),
          visual: isJsonObject(visual)
            ? {
                ...countsIn(visual, ["imageInput", "imageCached", "imageOutput"]),
                ...countsIn(visual, ["videoInput", "videoCached", "videoOutput"]),
              }
            : undefined,
        }
      : undefined,
    provider: firstText(provider),
    tier: firstText(tier),
    isBilled: isBilled === true || undefined,
  };
}

function countsIn<Name extends string>(stored: JsonObject, names: readonly Name[]): Record<Name, number> {
  return Object.fromEntries(names.map((name) => [name, amountOf(stored[name]) ?? 0])) as Record<Name, number>;
}

function timeIn(value: unknown): bigint | undefined {
  return typeof value === "string" && nanoseconds.test(value) ? BigInt(value) : undefined;
}

function amountOf(value: unknown): number | undefined {
  return typeof value === "number" && value >= 0 && Number.isFinite(value) ? value : undefined;
}
