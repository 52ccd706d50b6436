/**
 * The summary of a conversation, and that of a chat which is stored and traced.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { Excerpts, Line, UserExcerpts } from "./rows/row.ts";
import { lineLengthMax, partOf } from "../core/json-view.ts";
import { feedbackSummaryOf, joinedFeedbackSummary } from "./feedback/summary.ts";
import { titleOf } from "./feedback/titles.ts";
import {
  type ConversationSummary,
  ConversationSummarySchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "./conversation.ts";
import { isSuppliedByStore } from "./formats/otel/lack-caveats.ts";
import { embeddingText, silentTraceText } from "./formats/otel/turns/wording.ts";
import { type Message, noUser, type TokenKind } from "./message.ts";
import { allowedSilenceMs } from "./running.ts";
import { type Step, stepsOf } from "./steps.ts";
import { openRequestsOf } from "./waiting.ts";

type CountedStep = Pick<Step, "kind" | "status" | "isRoutine" | "tokens" | "cost" | "tool" | "error">;

export interface TimedStep extends CountedStep {
  readonly timeMs: number;
}

interface SummedSteps {
  readonly steps: readonly CountedStep[];
  readonly spent: readonly CountedStep[];
  readonly timesMs: readonly number[];
}

type Totals = Pick<
  ConversationSummary,
  | "turns"
  | "toolCalls"
  | "failures"
  | "failed"
  | "cost"
  | Extract<keyof ConversationSummary, `${string}Tokens`>
>;

/** Of the last answer, the last error and the open requests. The catalog stores them for each conversation. */
const outcomeLengthMax = 120;
/** A message that is dated further ahead has a wrong time. */
const futureMsMax = 3_600_000;
const nsPerMs = 1_000_000n;
const timeMsMax = Math.floor(2 ** 63 / 1e6);

/** Its numbers are those of the steps, so that the list, `show` and `count` agree. */
export function lineOf(conversation: Conversation, steps: readonly Step[] = stepsOf(conversation)): Line {
  const { id, source, user = "", setTitle, members, messages, caveats, changedFiles } = conversation;
  const said = messages.filter(isSaid);
  const stepTimesMs = new Set(steps.map(({ message }) => timeMsOf(message)));
  const otherTimesMs = otherTimesOf(said.map(timeMsOf), stepTimesMs);
  const waitsFor = excerptOf(openRequestsOf(conversation, steps).join(", "), outcomeLengthMax);
  const extent = extentOf([...stepTimesMs, ...otherTimesMs]);
  const unread = unreadPartsOf(conversation);
  const summary = create(ConversationSummarySchema, {
    id,
    source,
    user,
    title: titleExcerptOf(titleOf(conversation)),
    project: conversation.project,
    ...excerptsOf(messages, steps, waitsFor),
    ...totalsOf(steps),
    ...extent,
    // Instructions alone have a start, but no end or duration.
    startedAtNs: extent.startedAtNs || unsigned(messages[0]?.timeNs),
    updatedAtNs: lastChangeOf(conversation),
    feedback: feedbackSummaryOf(conversation.feedback),
    erasedEntries: members.reduce((total, { erased }) => total + erased, 0),
    problem: [unread, ...caveats.map(({ text }) => text)].filter(Boolean).join("; "),
  });
  return {
    summary,
    hasTalk: said.length > 0,
    unread,
    otherTimesMs,
    ...(changedFiles && { changedFiles }),
    ...runOf(messages, summary),
    ...(setTitle && { titleSetAtNs: setTitle.timeNs }),
    ...(caveats.some(({ kind }) => kind === "shared") && {
      byUser: excerptsByUser(messages, steps, waitsFor),
    }),
  };
}

/** A streamed answer has the time of its beginning. */
function runOf(
  messages: readonly Message[],
  { updatedAtNs }: ConversationSummary,
): Pick<Line, "runsUntilMs"> {
  const last = messages.findLast(({ isSideCall, dropped }) => isSideCall !== true && dropped === undefined);
  if (last === undefined) return {};
  const lastMs = last.isGrowing === true ? Number(updatedAtNs / nsPerMs) : timeMsOf(last);
  const silenceMs = allowedSilenceMs(last);
  return silenceMs > 0 && isTime(lastMs) ? { runsUntilMs: lastMs + silenceMs } : {};
}

/** Takes the lines of a chat's halves, of which the one with the newest message decides. */
export function isRunning(lines: readonly Line[], nowMs: number): boolean {
  const [newest] = lines.toSorted((a, b) => Number(b.summary.endedAtNs - a.summary.endedAtNs));
  const { runsUntilMs = 0 } = newest ?? {};
  return (
    nowMs < runsUntilMs &&
    runsUntilMs < nowMs + futureMsMax &&
    lines.every(({ summary }) => summary.waitsFor === "")
  );
}

export function titleExcerptOf(title = ""): string {
  return excerptOf(title, lineLengthMax);
}

function excerptsOf(messages: readonly Message[], steps: readonly Step[], waitsFor: string): Excerpts {
  const firstQuestion = steps.find(({ kind, message }) => kind === "user" && hasText(message));
  return {
    firstQuestion: excerptOf(textOf(firstQuestion?.message), lineLengthMax),
    lastAnswer: excerptOf(textOf(lastAnswerOf(messages)), outcomeLengthMax),
    lastError: excerptOf(lastErrorOf(steps), outcomeLengthMax),
    waitsFor,
  };
}

/** Only the last turn of a conversation can wait. */
function excerptsByUser(
  messages: readonly Message[],
  steps: readonly Step[],
  waitsFor: string,
): UserExcerpts[] {
  const stepsByUser = Map.groupBy(steps, ({ message, request = message }) => request.user);
  return [...Map.groupBy(messages, ({ user = noUser }) => user)]
    .filter(([user]) => user !== noUser)
    .map(([user, own]) => ({
      user,
      ...excerptsOf(own, stepsByUser.get(user) ?? [], user === messages.at(-1)?.user ? waitsFor : ""),
    }));
}

/** Takes the lines of a chat's halves that name the user, in the order of `orderedHalves`. */
export function excerptsOfUser(
  lines: readonly Line[],
  user: string,
): Excerpts & Pick<ConversationSummary, "title"> {
  const own = lines.flatMap(
    ({ byUser, summary }): Excerpts[] => byUser?.filter((each) => each.user === user) ?? [summary],
  );
  // Any of the users may have set the title.
  const summaries = lines.flatMap(({ summary, titleSetAtNs }) => (titleSetAtNs === undefined ? summary : []));
  return {
    title: firstOf(summaries, "title"),
    firstQuestion: firstOf(own, "firstQuestion"),
    lastAnswer: firstOf(own, "lastAnswer"),
    lastError: firstOf(own, "lastError"),
    waitsFor: own[0]?.waitsFor ?? "",
  };
}

/** Returns the summary with the numbers of some of its steps. Only those of `spent` give their cost and tokens. */
export function summaryOfSteps(
  summary: ConversationSummary,
  { steps, spent, timesMs }: SummedSteps,
): ConversationSummary {
  const lastError = excerptOf(lastErrorOf(steps), outcomeLengthMax);
  return { ...summary, ...totalsOf(steps, spent), ...extentOf(timesMs), lastError };
}

export function summaryOf(conversation: Conversation): ConversationSummary {
  return lineOf(conversation).summary;
}

/** Takes the lines of a chat's halves in the order of `orderedHalves`, and their `joinedSteps`. It has the id of the first. */
export function joinedSummary(lines: readonly Line[], steps: readonly TimedStep[]): ConversationSummary {
  const halves = lines.map(({ summary }) => summary);
  const [first, ...others] = halves;
  if (first !== undefined && others.length === 0) return first;
  const newestFirst = halves.toSorted((a, b) => Number(b.endedAtNs - a.endedAtNs));
  const totals = totalsOf(steps);
  return create(ConversationSummarySchema, {
    id: first?.id ?? "",
    source: first?.source ?? "",
    twins: others.map(({ id }) => id),
    user: firstOf(halves, "user"),
    title: joinedTitle(lines),
    project: first?.project,
    firstQuestion: firstOf(halves, "firstQuestion"),
    lastAnswer: firstOf(halves, "lastAnswer"),
    lastError: totals.failed ? firstOf(newestFirst, "lastError") : "",
    // Spans arrive late, so a traced request is open only if nothing was stored after it.
    waitsFor: first?.waitsFor || (newestFirst[0]?.waitsFor ?? ""),
    ...totals,
    ...extentOf(ownTimesOf(lines, steps)),
    updatedAtNs: latestOf(halves.map(({ updatedAtNs }) => updatedAtNs)),
    feedback: joinedFeedbackSummary(halves.map(({ feedback }) => feedback)),
    erasedEntries: halves.reduce((total, { erasedEntries }) => total + erasedEntries, 0),
    problem: joinedProblem(halves),
  });
}

/** Only the stored half, which is the first, can have a title of its source. */
function joinedTitle(lines: readonly Line[]): string {
  const [newest] = lines.toSorted((a, b) => Number((b.titleSetAtNs ?? 0n) - (a.titleSetAtNs ?? 0n)));
  return newest?.summary.title || (lines[0]?.summary.title ?? "");
}

function joinedProblem(halves: readonly ConversationSummary[]): string {
  const stored = halves.find(({ source }) => source !== "otel");
  const isSupplied = (text: string): boolean =>
    stored !== undefined && isSuppliedByStore(text, stored.inputTokens + stored.outputTokens > 0n);
  const own = halves.map(({ problem }) =>
    problem
      .split("; ")
      .filter((text) => !isSupplied(text))
      .join("; "),
  );
  return [...new Set(own)].filter(Boolean).join("; ");
}

/** Returns the value of `Line.otherTimesMs`. */
export function otherTimesOf(saidMs: readonly number[], stepTimesMs: Iterable<number>): number[] {
  const known = new Set(stepTimesMs);
  return [...new Set(saidMs)].filter((ms) => isTime(ms) && !known.has(ms));
}

/** Returns the milliseconds at which something was said or failed, in no order. */
export function ownTimesOf(lines: readonly Line[], steps: readonly TimedStep[]): number[] {
  const stepTimesMs = steps.map(({ timeMs }) => timeMs).filter(isTime);
  return stepTimesMs.concat(lines.flatMap(({ otherTimesMs }) => otherTimesMs));
}

/** Some tracers record the creation of an agent, with its instructions, as a trace of its own. Indexing has only embeddings. */
export function isSaid({ role, parts: [first] }: Message): boolean {
  return (
    role !== "system" ||
    !(
      first?.kind === "text" ||
      (first?.kind === "notice" && [embeddingText, silentTraceText].includes(first.text))
    )
  );
}

/** Returns 0 for a stored number that is no count or time. */
export function unsigned(value: number | bigint = 0): bigint {
  return value > 0 && value < 2 ** 63 ? BigInt(typeof value === "number" ? Math.round(value) : value) : 0n;
}

export function latestOf(timesNs: readonly bigint[]): bigint {
  return timesNs.reduce((a, b) => (a > b ? a : b), 0n);
}

/** Names the entries that the reader could not look into. Empty if there are none. */
function unreadPartsOf({ members }: Pick<Conversation, "members">): string {
  const unreadable = members.reduce((sum, member) => sum + member.unreadable.length, 0);
  const withheld = members.filter(({ isWithheld }) => isWithheld).length;
  return [
    ...(unreadable === 0 ? [] : [`${unreadable} of its entries cannot be decoded`]),
    ...(withheld === 0 ? [] : [`you may not read ${withheld} of its contexts`]),
  ].join("; ");
}

function totalsOf(steps: readonly CountedStep[], spent: readonly CountedStep[] = steps): Totals {
  const costs = spent.flatMap(({ cost }) => cost ?? []);
  const sum = (part: TokenKind): bigint =>
    unsigned(spent.reduce((total, { tokens }) => total + (tokens?.[part] ?? 0), 0));
  return {
    // As in usage, work that no question is recorded for is one turn.
    turns: steps.filter(({ kind }) => kind === "user").length || Number(!steps.every(isEmbedding)),
    toolCalls: steps.filter(({ kind }) => kind === "tool").length,
    failures: steps.filter(({ status }) => status === "error").length,
    failed: steps.some(failsConversation),
    inputTokens: sum("input"),
    outputTokens: sum("output"),
    cachedTokens: sum("cached"),
    cacheWriteTokens: sum("cacheWritten"),
    reasoningTokens: sum("reasoning"),
    cost: costs.length === 0 ? undefined : costs.reduce((total, cost) => total + cost),
  };
}

export function isEmbedding({ kind, tokens }: Pick<Step, "kind" | "tokens">): boolean {
  return kind === "model" && tokens?.output === 0;
}

export function failsConversation({ status, isRoutine }: CountedStep): boolean {
  return status === "error" && isRoutine !== true;
}

function extentOf(
  timesMs: readonly number[],
): Pick<ConversationSummary, "startedAtNs" | "endedAtNs" | "durationMs"> {
  const known = timesMs.filter(isTime);
  const lastMs = known.reduce((a, b) => Math.max(a, b), 0);
  const firstMs = known.reduce((a, b) => Math.min(a, b), lastMs);
  return {
    startedAtNs: BigInt(firstMs) * nsPerMs,
    endedAtNs: BigInt(lastMs) * nsPerMs,
    durationMs: known.length === 0 ? undefined : lastMs - firstMs,
  };
}

export function timeMsOf({ timeNs = 0n }: Message): number {
  return Number(timeNs / nsPerMs);
}

export function isTime(ms: number): boolean {
  return ms > 0 && ms <= timeMsMax;
}

/** An erased trace and another service's pointers do not lead back to the conversation, so no list could find it by their times. */
function lastChangeOf({ members, messages }: Conversation): bigint {
  const speaking = new Set(messages.map(({ contextId }) => contextId));
  const counted = members.filter(({ contextId, role, erased }) =>
    role === "trace" ? erased === 0 || speaking.has(contextId) : role !== "service",
  );
  return latestOf(counted.map(({ updatedAtNs }) => updatedAtNs));
}

/** An agent that was given a task answers its caller. One that was handed the chat answers the user. */
function lastAnswerOf(messages: readonly Message[]): Message | undefined {
  const subagents = new Set(messages.flatMap(({ role, agent }) => (role === "task" ? (agent ?? []) : [])));
  const answers = messages.filter(
    (message) =>
      message.role === "assistant" &&
      message.dropped === undefined &&
      message.isSideCall !== true &&
      hasText(message),
  );
  return answers.findLast(({ agent }) => agent === undefined || !subagents.has(agent)) ?? answers.at(-1);
}

function lastErrorOf(steps: readonly CountedStep[]): string {
  const { tool, error } = steps.findLast(failsConversation) ?? {};
  return [tool, error].filter(Boolean).join(": ");
}

function firstOf<Field extends string>(halves: readonly Record<Field, string>[], field: Field): string {
  return halves.map((half) => half[field]).find(Boolean) ?? "";
}

function hasText({ parts }: Message): boolean {
  return parts.some(({ kind }) => kind === "text");
}

function textOf(message: Message | undefined): string {
  return message?.parts.flatMap((part) => (part.kind === "text" ? part.text : [])).join(" ") ?? "";
}

function excerptOf(text: string, lengthMax: number): string {
  const trimmed = text.trim();
  const beginning = trimmed.length > lengthMax ? `${partOf(trimmed, 0, lengthMax)}…` : trimmed;
  return beginning.replaceAll(/\s+/g, " ").toWellFormed();
}
