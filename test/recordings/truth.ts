/**
 * The facts of a recorded run, as the application and the stand-in model have logged them. No reader has a part in them.
 *
 * @module
 */

import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";

export interface Truth {
  /** As the manual names the set-up, such as `LlamaIndex with OpenInference`. */
  readonly library: string;
  /** By the name of the package. */
  readonly versions: Readonly<Record<string, string>>;
  /** The features of the run, such as `subagent`, `side call`, `parallel tools`, `failure` and `shortened history`. */
  readonly shapes: readonly string[];
  readonly user?: string;
  /** The person's questions, each with the last answer to it. A crashed turn has none. */
  readonly turns: readonly { readonly question: string; readonly answer?: string }[];
  readonly modelCalls: readonly TrueModelCall[];
  readonly toolCalls: readonly { readonly name: string; readonly status: string }[];
  /** The crashes that no failed call explains. */
  readonly failedRuns: number;
  /** The facts that the entries do not have, each with the reason. They are not compared. */
  readonly untold?: Readonly<Partial<Record<keyof Facts, string>>>;
}

/** `input` includes the cache's tokens, and `output` those of reasoning. */
export interface TrueModelCall {
  readonly input: number;
  readonly output: number;
  readonly cached?: number | undefined;
  readonly cacheWritten?: number | undefined;
  readonly reasoning?: number | undefined;
  readonly failed?: boolean;
  /** The model that was asked, if the application knows it by another name. */
  readonly model?: string;
  /** Says why the entries have no trace of this call, which is then not expected. */
  readonly untold?: string;
}

export interface Facts {
  readonly user: string | undefined;
  readonly questions: readonly string[];
  /** Empty for a crashed turn. */
  readonly answers: readonly string[];
  readonly modelCalls: number;
  readonly toolCalls: readonly string[];
  readonly tokens: readonly [input: number, output: number];
  readonly cached: number;
  readonly cacheWritten: number;
  readonly reasoning: number;
  /** The name and the status of each tool call that is not `ok`. */
  readonly toolFailures: readonly string[];
  /** Of model calls and runs. */
  readonly failures: number;
}

type Run = Pick<Truth, "turns" | "modelCalls" | "toolCalls" | "failedRuns"> & { user?: string | undefined };

/** Returns the facts that the entries have, as they are read and as they were. */
export function comparedFacts(
  conversation: Conversation,
  truth: Truth,
): Record<"read" | "expected", Partial<Facts>> {
  return {
    read: toldFacts(runOf(conversation, truth), truth.untold),
    expected: toldFacts(truth, truth.untold),
  };
}

export function toldFacts(run: Run, untold: Truth["untold"] = {}): Partial<Facts> {
  return Object.fromEntries(Object.entries(factsOf(run)).filter(([name]) => !(name in untold)));
}

function runOf(conversation: Conversation, truth: Truth): Run {
  const turns: { question: string; answer?: string }[] = [];
  for (const { role, agent, dropped, parts } of conversation.messages) {
    const text = parts.flatMap((part) => (part.kind === "text" ? part.text.trim() : [])).join("\n");
    const turn = turns.at(-1);
    // Every agent in a session of ADK speaks to the person, as after a transfer.
    const isToUser = agent === undefined || conversation.source === "adk";
    const isAnswer = role === "assistant" && isToUser && dropped !== "branch" && text !== "";
    if (role === "user") turns.push({ question: text });
    // The model may have answered before the application crashed.
    else if (isAnswer && turn !== undefined && truth.turns[turns.length - 1]?.answer !== undefined)
      turn.answer = text;
  }
  const { model = [], tool = [], run = [] } = Object.groupBy(stepsOf(conversation), ({ kind }) => kind);
  return {
    user: conversation.user,
    turns,
    modelCalls: model.map(({ tokens, status }) => ({
      input: 0,
      output: 0,
      ...tokens,
      failed: status === "error",
    })),
    toolCalls: tool.map(({ tool: name = "", status }) => ({ name, status })),
    failedRuns: run.length,
  };
}

function factsOf({ user, turns, toolCalls, failedRuns, ...run }: Run): Facts {
  const calls = run.modelCalls.filter(({ untold }) => untold === undefined);
  const sum = (name: Exclude<keyof TrueModelCall, "failed" | "model" | "untold">): number =>
    calls.reduce((total, call) => total + (call[name] ?? 0), 0);
  return {
    user,
    questions: turns.map(({ question }) => question),
    answers: turns.map(({ answer = "" }) => answer),
    modelCalls: calls.length,
    toolCalls: toolCalls.map(({ name }) => name).toSorted(),
    tokens: [sum("input"), sum("output")],
    cached: sum("cached"),
    cacheWritten: sum("cacheWritten"),
    reasoning: sum("reasoning"),
    toolFailures: toolCalls
      .flatMap(({ name, status }) => (status === "ok" ? [] : `${name} ${status}`))
      .toSorted(),
    failures: failedRuns + calls.filter(({ failed }) => failed).length,
  };
}
