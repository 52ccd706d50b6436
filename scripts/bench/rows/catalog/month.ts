/**
 * A team's month of conversations, the same in every run. The true answers are computed from their steps.
 *
 * @module
 */

import { SeededRandom } from "../../../../test/sim/harness/seeded-random.ts";
import { Corpus } from "../search/corpus.ts";

/** `both` is a thread of LangGraph that is also traced. */
export type Source = "thread" | "traced" | "both" | "coding" | "imported";

export interface ToolCall {
  readonly id: string;
  readonly tool: string;
  readonly input: { readonly query: string };
}

interface Said {
  /** A UUID. */
  readonly id: string;
  readonly timeMs: number;
  readonly text: string;
}

export interface ModelStep extends Said {
  readonly kind: "model";
  readonly model: string;
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly call: ToolCall | undefined;
}

export interface ToolStep extends Said {
  readonly kind: "tool";
  readonly call: ToolCall;
  readonly hasFailed: boolean;
}

export type Step = (Said & { readonly kind: "user" }) | ModelStep | ToolStep;

export interface Chat {
  /** The last part of its id. */
  readonly name: string;
  readonly source: Source;
  /** The session of a coding agent does not store it. */
  readonly user: string;
  /** Only in a month, and not in its imported chats. */
  readonly labels?: { readonly environment?: string; readonly release: string } | undefined;
  /** Each begins with the user's step. */
  readonly turns: readonly (readonly Step[])[];
  readonly newId: () => string;
}

export interface EndlessChat extends Omit<Chat, "turns"> {
  readonly nextTurn: () => Step[];
}

export interface Month {
  readonly conversations: number;
  /** The beginning of its last day, in UTC. */
  readonly todayMs: number;
}

export const dayMs = 86_400_000;
/** Has the same conversations in a month of any size. */
export const askedUser = "user-asked";
const sourcesOfAskedUser: readonly Source[] = ["thread", "traced", "imported", "both", "traced", "thread"];
const sourceShares: Readonly<Record<Source, number>> = {
  thread: 6,
  traced: 8,
  both: 1,
  coding: 1,
  imported: 4,
};
const sources = Object.entries(sourceShares).flatMap(([source, share]) =>
  Array.from({ length: share }, () => source as Source),
);
const models = ["mini-1", "mini-2", "max-1", "max-2"];
const tools = ["get_invoice", "cancel_plan", "search_help", "send_message", "open_file", "run_report"];
export const releases: readonly string[] = ["1.3", "1.4", "1.5"];
export const codingAgentVersion = "2.1.0";
const stagingShare = 1 / 16;
const conversationsOfUser = 5;
const toolFailureRate = 0.03;
const proseMessages = 20_000;
let prose: string | undefined;

export function monthUntilToday(conversations: number): Month {
  return { conversations, todayMs: Math.floor(Date.now() / dayMs) * dayMs };
}

/** Yields the oldest first. */
export function* chatsOf({ conversations, todayMs }: Month): Generator<Chat, void> {
  const spacing = Math.floor(conversations / sourcesOfAskedUser.length);
  for (let number = 0; number < conversations; number += 1) {
    const askedSource = number % spacing === 0 ? sourcesOfAskedUser[number / spacing] : undefined;
    const random =
      askedSource === undefined ? new SeededRandom(1, number) : new SeededRandom(2, number / spacing);
    const source = askedSource ?? random.pick(sources);
    const user =
      askedSource === undefined
        ? `user-${random.below(Math.ceil(conversations / conversationsOfUser))}`
        : askedUser;
    // The messages of a thread have the time of their append.
    const ageSeconds =
      source === "thread" || source === "both"
        ? 0
        : Math.round(86_400 * (31 - (30 * number) / conversations));
    const newId = (): string => uuidOf(random);
    const labels = labelsOf(source, number, conversations);
    yield {
      name: newId(),
      source,
      user,
      labels,
      turns: turnsOf(random, source, todayMs - 1000 * ageSeconds),
      newId,
    };
  }
}

/** Returns a traced chat that belongs to no month. Without `turns` it is as long as those of a month. */
export function tracedChat(number: number, startMs: number, turns?: number): Chat {
  const random = new SeededRandom(3, number);
  const newId = (): string => uuidOf(random);
  const source = "traced";
  return {
    name: newId(),
    source,
    user: `user-${number}`,
    turns: turnsOf(random, source, startMs, turns),
    newId,
  };
}

/** Returns a chat that belongs to no month, and is the only one of its user. */
export function endlessChat(number: number, source: Source, startMs: number): EndlessChat {
  const random = new SeededRandom(4, number);
  const newId = (): string => uuidOf(random);
  return {
    name: newId(),
    source,
    user: `visitor-${newId().slice(0, 8)}`,
    nextTurn: turnMaker(random, source, startMs),
    newId,
  };
}

export function isoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function labelsOf(source: Source, number: number, conversations: number): Chat["labels"] {
  if (source === "imported") return undefined;
  if (source === "coding") return { release: codingAgentVersion };
  return {
    environment: Number.isInteger(number * stagingShare) ? "staging" : "production",
    release: releases[Math.floor((number * releases.length) / conversations)] ?? "",
  };
}

function turnsOf(random: SeededRandom, source: Source, startMs: number, count?: number): Step[][] {
  const nextTurn = turnMaker(random, source, startMs);
  return Array.from({ length: count ?? Math.min(12, 1 + Math.floor(random.exponential(1.8))) }, nextTurn);
}

function turnMaker(random: SeededRandom, source: Source, startMs: number): () => Step[] {
  const model = random.pick(models);
  let timeMs = startMs;
  let historyLength = 800;
  const said = (text: string): Said => {
    timeMs += 1000;
    historyLength += text.length;
    return { id: uuidOf(random), timeMs, text };
  };
  const answer = (text: string, call?: ToolCall): Step => {
    const tokens = { inputTokens: historyLength >> 2, outputTokens: 10 + (text.length >> 2) };
    return { kind: "model", model, call, ...tokens, ...said(text) };
  };
  const toolUse = (): Step[] => {
    const call = {
      id: `call_${uuidOf(random).slice(-12)}`,
      tool: random.pick(tools),
      input: { query: textOf(random, 12) },
    };
    const hasFailed = random.chance(toolFailureRate);
    const result = hasFailed
      ? "Error: the service is unavailable"
      : textOf(random, source === "coding" ? 1100 : 280);
    return [answer("", call), { kind: "tool", call, hasFailed, ...said(result) }];
  };
  return (): Step[] => {
    const calls = source === "coding" ? 2 + random.below(7) : random.pick([0, 0, 1, 1, 2]);
    return [
      { kind: "user", ...said(textOf(random, 80)) },
      ...Array.from({ length: calls }, toolUse).flat(),
      answer(textOf(random, 250)),
    ];
  };
}

/** Cutting words out of one long text is many times quicker than drawing each. */
function textOf(random: SeededRandom, meanLength: number): string {
  prose ??= newProse();
  const length = 16 + Math.floor(random.exponential(meanLength));
  const start = prose.indexOf(" ", random.below(prose.length - length - 100)) + 1;
  return prose.slice(start, prose.indexOf(" ", start + length)).trim();
}

function newProse(): string {
  const corpus = new Corpus();
  return Array.from({ length: proseMessages }, () => corpus.message().content).join(" ");
}

function uuidOf(random: SeededRandom): string {
  const bytes = new Uint8Array(15);
  random.fill(bytes);
  return bytes.toHex().replace(/^(.{8})(.{4})(.{3})(.{3})/, "$1-$2-4$3-a$4-");
}
