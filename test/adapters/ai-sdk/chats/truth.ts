// What the ledger says of a chat in its transcript, its list and its usage report, and what it must say.
import type { ConversationSummary, LedgerClient, TranscriptMessage } from "../../../../src/client/index.ts";
import { defined } from "../../../../src/core/defined.ts";
import { notRecorded } from "../../../../src/readers/formats/otel/turns/wording.ts";
import { until } from "../../../support/until.ts";
import type { LoggedCall } from "./model.ts";
import type { ScriptedChat } from "./twelve-chats.ts";

interface Sums {
  readonly toolCalls: number;
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly nanodollars: number;
}

interface Summary extends Sums {
  readonly turns: number;
  readonly isWaiting: boolean;
  readonly failures: number;
}

export interface Views {
  readonly shown: Summary & { readonly lines: readonly string[]; readonly abandoned: readonly string[] };
  readonly listed: readonly (Summary & { readonly id: string })[];
  readonly usage: Sums & { readonly conversations: number; readonly modelCalls: number };
}

/** The list prices of the model. */
const nanodollarsPerToken = { input: 150, output: 600 };

export function truthOf(id: string, chat: ScriptedChat, calls: readonly LoggedCall[]): Views {
  const sumOf = (count: (call: LoggedCall) => number | undefined): number =>
    calls.reduce((sum, call) => sum + (count(call) ?? 0), 0);
  const [inputTokens, outputTokens] = [
    sumOf((call) => call.tokens?.input),
    sumOf((call) => call.tokens?.output),
  ];
  const sums = {
    toolCalls: sumOf(({ toolCalls }) => toolCalls.length),
    inputTokens,
    outputTokens,
    nanodollars: inputTokens * nanodollarsPerToken.input + outputTokens * nanodollarsPerToken.output,
  };
  const { turns, lines, abandoned = [], isWaiting = false, hasFailed = false } = chat;
  const summary = { ...sums, turns, isWaiting, failures: Number(hasFailed) };
  return {
    shown: { ...summary, lines, abandoned },
    listed: [{ ...summary, id }],
    usage: { ...sums, conversations: 1, modelCalls: calls.length },
  };
}

/** Returns a time after all earlier chats. */
export async function nextMoment(): Promise<Date> {
  const now = Date.now();
  await until("the clock has moved", () => Date.now() > now + 1);
  return new Date();
}

/** The list and the report cover all conversations that were active from `since` on. */
export async function viewsOf(ledger: LedgerClient, id: string, since: Date): Promise<Views> {
  const transcript = await ledger.conversation(id);
  const { conversations } = await ledger.conversations({ since });
  const { totals, tools } = await ledger.usage({ during: `${since.toISOString()}..` });
  const toolCalls = tools.reduce((sum, { calls }) => sum + calls, 0);
  const branches = Object.groupBy(transcript.messages, ({ dropped }) =>
    dropped === "" ? "current" : "other",
  );
  return {
    shown: {
      ...summaryOf(transcript),
      lines: branches.current?.flatMap(linesOf) ?? [],
      abandoned: branches.other?.flatMap(linesOf) ?? [],
    },
    listed: conversations.map((row) => ({ ...summaryOf(row), id: row.id })),
    usage: {
      ...sumsOf({ inputTokens: 0, outputTokens: 0, ...defined(totals), toolCalls }),
      conversations: totals.conversations,
      modelCalls: totals.spend?.calls ?? 0,
    },
  };
}

function summaryOf(summary: ConversationSummary): Summary {
  const { turns, waitsFor, failures } = summary;
  return { ...sumsOf(summary), turns, isWaiting: waitsFor !== "", failures };
}

function sumsOf(sums: Omit<Sums, "nanodollars"> & Pick<ConversationSummary, "spend">): Sums {
  const { toolCalls, inputTokens, outputTokens, spend } = sums;
  return { toolCalls, inputTokens, outputTokens, nanodollars: Math.round((spend?.total ?? 0) * 1e9) };
}

function linesOf({ role, parts }: TranscriptMessage): string[] {
  return parts.flatMap(({ kind, text, name, result, rejected }) => {
    const outcome = `${rejected ? "rejected" : "result"}: ${name}`;
    // The span of a tool that was stopped gives it a duration, and no value.
    if (kind === "call")
      return result === undefined || result.text === notRecorded
        ? `call: ${name}`
        : [`call: ${name}`, outcome];
    if (kind === "result") return outcome;
    if (kind === "data" && name !== "reason") return `data: ${name}`;
    if (kind === "file") return `${role}: a file`;
    return kind === "text" || kind === "reasoning" ? `${kind === "text" ? role : kind}: ${text}` : [];
  });
}
