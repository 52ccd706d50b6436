/**
 * What the ledger says, in the forms of expected.ts.
 *
 * @module
 */

import {
  type ConversationSummary,
  type LedgerClient,
  readFailure,
  type TranscriptMessage,
  type UsageReport,
} from "../../src/client/index.ts";
import type { Lines, Summary, Sums } from "./expected.ts";
import { wordPattern } from "./script.ts";
import { type Chat, conversationIdOf } from "./truth.ts";

export interface Shown {
  readonly summary: Summary;
  readonly lines: Lines;
  readonly failedParts: number;
  readonly problem: string;
  /** The ids under which its traces are. */
  readonly twins: readonly string[];
}

export interface Usage extends Sums {
  readonly conversations: number;
}

export interface Observation {
  /** By conversation. */
  readonly listed: ReadonlyMap<string, Summary>;
  readonly shown: ReadonlyMap<string, Shown>;
  /** By a chat's word: the conversations in which a search finds it. */
  readonly found: ReadonlyMap<string, readonly string[]>;
  /** The chats' words in any entry, and in any span. */
  readonly storedWords: ReadonlySet<string>;
  readonly tracedWords: ReadonlySet<string>;
  readonly usage: Usage;
  readonly usageByUser: ReadonlyMap<string, Usage>;
  readonly nanodollarsByModel: ReadonlyMap<string, number>;
  /** Everything that an answer says it lacks. */
  readonly gaps: readonly string[];
}

export async function observe(ledger: LedgerClient, chats: readonly Chat[]): Promise<Observation> {
  const list = await ledger.conversations({ limit: Infinity });
  const report = await ledger.usage();
  const gaps = [...list.gaps, ...report.gaps];
  const shown = new Map<string, Shown>();
  const found = new Map<string, string[]>();
  for (const chat of chats) {
    const transcript = await show(ledger, chat);
    if (transcript !== undefined) shown.set(conversationIdOf(chat), transcript);
    const result = await ledger.search(`"${chat.word}"`, { groupBy: "conversation" });
    found.set(
      chat.word,
      result.hits.map(({ conversation, context }) => conversation ?? context),
    );
    gaps.push(...result.gaps);
  }
  const usageByUser = new Map<string, Usage>();
  for (const user of new Set(chats.map(({ person }) => person.id))) {
    const ofUser = await ledger.usage({ user });
    usageByUser.set(user, usageOf(ofUser));
    gaps.push(...ofUser.gaps);
  }
  return {
    listed: new Map(list.conversations.map((row) => [row.id, summaryOf(row)])),
    shown,
    found,
    storedWords: await wordsBelow(ledger, ""),
    tracedWords: await wordsBelow(ledger, "otel/"),
    usage: usageOf(report),
    usageByUser,
    nanodollarsByModel: new Map(
      report.models.flatMap(({ name, spend }) =>
        spend?.total === undefined ? [] : [[name, nanodollarsOf(spend)]],
      ),
    ),
    gaps,
  };
}

/** Returns undefined if the conversation does not exist or has no message left. */
export async function show(ledger: LedgerClient, chat: Chat): Promise<Shown | undefined> {
  const transcript = await ledger.conversation(conversationIdOf(chat)).catch((error: unknown) => {
    if (readFailure(error).code !== "NOT_FOUND") throw error;
  });
  if (transcript === undefined) return undefined;
  const groups = Object.groupBy(transcript.messages, ({ agent, dropped }) => {
    if (dropped !== "") return "abandoned";
    return agent === "" ? "current" : "subagent";
  });
  const [current = [], abandoned = [], subagent = []] = [
    groups.current,
    groups.abandoned,
    groups.subagent,
  ].map((messages) => messages?.flatMap(linesOf));
  if (current.length + abandoned.length + subagent.length === 0) return undefined;
  const { problem, twins, messages } = transcript;
  const failedParts = messages.flatMap(({ parts }) => parts).filter(({ failed }) => failed).length;
  return {
    summary: summaryOf(transcript),
    lines: { current, abandoned, subagent },
    failedParts,
    problem,
    twins,
  };
}

export async function wordsBelow(ledger: LedgerClient, prefix: string): Promise<Set<string>> {
  const words = new Set<string>();
  const everyWord = new RegExp(wordPattern, "g");
  for await (const { entry } of ledger.scan({ prefix }))
    for (const [word] of Buffer.from(entry.payload).toString("latin1").matchAll(everyWord)) words.add(word);
  return words;
}

function summaryOf(row: ConversationSummary): Summary {
  const { user, turns, toolCalls, failures, inputTokens, cachedTokens, outputTokens, spend } = row;
  const nanodollars = nanodollarsOf(spend);
  return { user, turns, toolCalls, failures, inputTokens, cachedTokens, outputTokens, nanodollars };
}

function usageOf({ totals }: UsageReport): Usage {
  const { conversations, inputTokens = 0, outputTokens = 0, spend } = totals;
  return { conversations, inputTokens, outputTokens, nanodollars: nanodollarsOf(spend) };
}

function nanodollarsOf(spend: ConversationSummary["spend"]): number {
  return Math.round((spend?.total ?? 0) * 1e9);
}

/** Instructions and notices are no messages of the model's log. */
function linesOf({ role, parts }: TranscriptMessage): string[] {
  if (role === "system") return [];
  return parts.flatMap(({ kind, name, text, result }) => {
    if (kind === "call") return `call: ${name} ${text} -> ${result?.text}`;
    if (kind === "text") return `${role}: ${text}`;
    return kind === "notice" ? [] : `${kind}: ${text}`;
  });
}
