/**
 * The everyday questions about a month, as commands. Every answer is compared with the generated steps.
 *
 * @module
 */

import { cpuSeconds } from "../../measure/cpu-seconds.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { runMeasuredChild } from "../../run/child.ts";
import type { FilledMonth } from "./filled-month.ts";
import { askedUser, type Chat, chatsOf, isoTime, type Month, releases, type Step } from "./month.ts";

/** An answer is a sum for each name. */
type Summand = readonly [name: string, value: number];

export interface Question {
  readonly what: string;
  readonly command: string;
  /** Returns what a chat adds to the true answer. */
  truthOf(chat: Chat, month: Month): Summand[];
  /** Takes the lines of JSON that the command has printed. */
  answerOf(lines: readonly unknown[], month: Month): Summand[];
}

interface Listed {
  readonly id: string;
  readonly inputTokens: number;
  readonly outputTokens: number;
}

interface Counted {
  readonly count: number;
  readonly sums: { readonly "step.total_tokens": number };
  readonly groups: readonly (Counted & { readonly group: Readonly<Record<string, string>> })[];
}

const sumOfTokens = "count --where step.kind=model --sum step.total_tokens";

export const questionsAboutUser: readonly Question[] = [
  {
    what: "one user's conversations",
    command: `conversations --user ${askedUser}`,
    truthOf: (chat) => (chat.user === askedUser ? tokensByName(chat) : []),
    answerOf: listedTokens,
  },
  {
    what: "one user's tokens",
    command: `${sumOfTokens} --where step.user=${askedUser}`,
    truthOf: ({ user, turns }) =>
      user === askedUser ? turns.flat().map((step) => [user, tokensOf(step)]) : [],
    answerOf: ([line]) => [[askedUser, (line as Counted).sums["step.total_tokens"]]],
  },
];

export const tokensByDay: Question = {
  what: "tokens by day and model",
  command: `${sumOfTokens} --group-by day,step.model --time-zone UTC`,
  truthOf: ({ turns }, month) =>
    turns
      .flat()
      .filter((step) => step.kind === "model")
      .map((step) => [dayAndModel(month, isoTime(step.timeMs), step.model), tokensOf(step)]),
  answerOf: ([line], month) =>
    (line as Counted).groups.map(({ group, sums }) => [
      dayAndModel(month, group["day"] ?? "", group["step.model"] ?? ""),
      sums["step.total_tokens"],
    ]),
};

export const questions: readonly Question[] = [
  ...questionsAboutUser,
  {
    what: "all failed conversations",
    command: "conversations --failed --all",
    truthOf: (chat) => (failedTools(chat).length > 0 ? tokensByName(chat) : []),
    answerOf: listedTokens,
  },
  tokensByDay,
  {
    what: "failed tool calls by tool",
    command: "count --where step.kind=tool --where step.status=error --group-by step.tool",
    truthOf: failedTools,
    answerOf: ([line]) =>
      (line as Counted).groups.map(({ group, count }) => [group["step.tool"] ?? "", count]),
  },
];

interface Report {
  readonly totals: { readonly inputTokens: number; readonly outputTokens: number };
  readonly comparison: { readonly values: readonly { readonly value: string; readonly tokens: number }[] };
}

const [, askedRelease] = releases;
const usage: Question = {
  what: "usage",
  command: "usage --during all",
  truthOf: ({ turns }) => turns.flat().map((step) => ["", tokensOf(step)]),
  answerOf: ([line]) => [["", (line as Report).totals.inputTokens + (line as Report).totals.outputTokens]],
};

export const labelQuestions: readonly { plain: Question; withLabel: readonly Question[] }[] = [
  {
    plain: tokensByDay,
    withLabel: [
      ofAskedRelease(tokensByDay),
      {
        what: "tokens by day, model and release",
        command: tokensByDay.command.replace("step.model", "step.model,step.label.release"),
        truthOf: (chat, month) =>
          tokensByDay
            .truthOf(chat, month)
            .map(([name, tokens]) => [`${name} ${chat.labels?.release ?? null}`, tokens]),
        answerOf: ([line], month) =>
          (line as Counted).groups.map(({ group, sums }) => [
            `${dayAndModel(month, group["day"] ?? "", group["step.model"] ?? "")} ${group["step.label.release"]}`,
            sums["step.total_tokens"],
          ]),
      },
    ],
  },
  {
    plain: usage,
    withLabel: [
      ofAskedRelease(usage),
      {
        what: "usage compared by environment",
        command: `${usage.command} --compare-by environment`,
        truthOf: ({ labels, turns }) =>
          turns.flat().map((step) => [labels?.environment ?? "", tokensOf(step)]),
        answerOf: ([line]) => (line as Report).comparison.values.map(({ value, tokens }) => [value, tokens]),
      },
    ],
  },
];

function ofAskedRelease(plain: Question): Question {
  return {
    ...plain,
    what: `${plain.what} of one release`,
    command: `${plain.command} --label release=${askedRelease}`,
    truthOf: (chat, month) => (chat.labels?.release === askedRelease ? plain.truthOf(chat, month) : []),
  };
}

/** Its answer has the conversations whose main context was erased. */
export const userErasure: Question = {
  what: "erase one user",
  command: `erase --user ${askedUser}`,
  truthOf: ({ user, name, source }) => (user === askedUser ? [[name, source === "both" ? 2 : 1]] : []),
  answerOf: ([, ...erasures]) =>
    (erasures as readonly { readonly contextId: string }[])
      .filter(({ contextId }) => !contextId.startsWith("otel/traces/"))
      .map(({ contextId }) => [contextId.slice(contextId.lastIndexOf("/") + 1), 1]),
};

const truths = new WeakMap<Month, ReadonlyMap<Question, Map<string, number>>>();

/** Returns the milliseconds of CPU of the server and the command. Throws if the answer is wrong. */
export async function ask({ url, pid }: Ledger, month: FilledMonth, question: Question): Promise<number> {
  const before = await cpuSeconds(pid);
  const { stdout, cpuMs } = await runMeasuredChild([
    ...month.bench.server,
    ...question.command.split(" "),
    "--json",
    "--url",
    url,
  ]);
  const serverMs = 1000 * ((await cpuSeconds(pid)) - before);
  const lines = stdout
    .split("\n")
    .filter((line) => line !== "")
    .map((line): unknown => JSON.parse(line));
  checkAnswer(month, question, question.answerOf(lines, month));
  return serverMs + cpuMs;
}

export function checkAnswer(month: Month, question: Question, summands: readonly Summand[]): void {
  const truth = truths.getOrInsertComputed(month, truthsOf).get(question) ?? new Map<string, number>();
  const answer = new Map<string, number>();
  addTo(answer, summands);
  for (const name of [...truth.keys(), ...answer.keys()])
    if (answer.get(name) !== truth.get(name))
      throw new Error(`${question.what}: ${name} has ${answer.get(name)}, not ${truth.get(name)}`);
}

/** Threads that were stored after midnight count for the month's last day. */
export function dayAndModel({ todayMs }: Month, time: string, model: string): string {
  return `${isoTime(Math.min(Date.parse(time), todayMs)).slice(0, 10)} ${model}`;
}

export function tokensOf(step: Step): number {
  return step.kind === "model" ? step.inputTokens + step.outputTokens : 0;
}

function truthsOf(month: Month): Map<Question, Map<string, number>> {
  const aboutLabels = labelQuestions.flatMap(({ plain, withLabel }) => [plain, ...withLabel]);
  const answers = new Map(
    [...questions, ...aboutLabels, userErasure].map((question) => [question, new Map<string, number>()]),
  );
  for (const chat of chatsOf(month))
    for (const [question, answer] of answers) addTo(answer, question.truthOf(chat, month));
  return answers;
}

function addTo(answer: Map<string, number>, summands: readonly Summand[]): void {
  for (const [name, value] of summands) answer.set(name, (answer.get(name) ?? 0) + value);
}

function tokensByName({ name, turns }: Chat): Summand[] {
  return turns.flat().map((step) => [name, tokensOf(step)]);
}

function failedTools({ turns }: Chat): Summand[] {
  return turns
    .flat()
    .flatMap((step): Summand[] => (step.kind === "tool" && step.hasFailed ? [[step.call.tool, 1]] : []));
}

/** Version 0.4.0 lists a chat that is stored and traced twice. */
function listedTokens(lines: readonly unknown[]): Summand[] {
  const rows = (lines as readonly Listed[]).map(({ id, inputTokens, outputTokens }): Summand => [
    id.slice(id.lastIndexOf("/") + 1),
    inputTokens + outputTokens,
  ]);
  return [...new Map(rows)];
}
