/**
 * Changes each list of messages in a recording, in whichever form its sender has written it.
 *
 * @module
 */

import { asObject, isJsonObject, type JsonObject } from "../../../src/core/json-values.ts";
import type { Entry } from "../../../src/gen/converge/context/v1/context_pb.ts";
import {
  type Change,
  changedEntries,
  changedRecords,
  changedValues,
  type Contexts,
  recordOf,
  withRecord,
} from "./records.ts";

type History = readonly unknown[];

export const greeting = "Good morning! How can I help you today?";

const spreadName = /^(llm\.input_messages|gen_ai\.prompt)\.(\d+)\.(.+)/;
const noMatch: readonly string[] = [];
const messageEvent = /^gen_ai\.(\w+)\.message$/;
const toolResult = /tool_result|tool_call_response|function_?response|toolResult|"tool_call_id\\*": ?\\*"/i;
const assistantWords: ReadonlyMap<unknown, string> = new Map([
  ["user", "assistant"],
  ["human", "ai"],
  ["HumanMessage", "AIMessage"],
  ["gen_ai.user.message", "gen_ai.assistant.message"],
]);

/** Puts a greeting before the chat's first question, in the form of that question. */
export function withGreeting(contexts: Contexts, firstQuestion: string): Contexts {
  return changedHistories(contexts, (history) => {
    const at = history.findIndex((message) => !isInstruction(message));
    const question = history[at];
    if (!isQuestion(question)) return history;
    const words = changedValues(question, (value) =>
      typeof value === "string" && value.includes(firstQuestion) ? greeting : value,
    );
    return words === question ? history : history.toSpliced(at, 0, asAssistant(words));
  });
}

/**
 * Drops the oldest messages of each history, but for its instructions. `startOf` gets the places of the questions, and returns that
 * of the first message to keep.
 */
export function trimmed(contexts: Contexts, startOf: (questions: number[]) => number | undefined): Contexts {
  return changedHistories(contexts, (history) => {
    // Several messages in the user's role are one question with its context.
    const questions = [...history.keys()].filter(
      (at) => isQuestion(history[at]) && !isQuestion(history[at - 1]),
    );
    const start = startOf(questions) ?? 0;
    const kept = history.filter((message, at) => at >= start || isInstruction(message));
    return kept.length === history.length ? history : kept;
  });
}

function changedHistories(contexts: Contexts, change: Change<History>): Contexts {
  const inValue = (value: unknown): unknown => {
    if (isJsonObject(value)) return changedSpreadList(value, change);
    return Array.isArray(value) && value.some(isQuestion) ? change(value) : value;
  };
  const changed = changedRecords(contexts, (record) => asObject(changedValues(record, inValue)));
  return changedEntries(changed, (entries) => changedLogs(entries, change));
}

/** For a list that is spread over attributes such as `NAME.0.role`. */
function changedSpreadList(attributes: JsonObject, change: Change<History>): JsonObject {
  const history: Record<string, unknown>[] = [];
  let list: string | undefined;
  for (const name in attributes) {
    const [, prefix, index, member] = spreadName.exec(name) ?? noMatch;
    if (member === undefined) continue;
    list = prefix;
    (history[Number(index)] ??= {})[member] = attributes[name];
  }
  const changed = list === undefined ? history : change(history);
  if (changed === history) return attributes;
  return Object.fromEntries([
    ...Object.entries(attributes).filter(([name]) => !spreadName.test(name)),
    ...changed.flatMap((message, at) =>
      Object.entries(asObject(message)).map(([member, value]) => [`${list}.${at}.${member}`, value] as const),
    ),
  ]);
}

/** For a list that has a log record for each message. */
function changedLogs(entries: readonly Entry[], change: Change<History>): readonly Entry[] {
  const logs = entries.filter(
    (entry) => entry.key === "log" && messageEvent.test(eventNameOf(recordOf(entry))),
  );
  const replaced = new Map<Entry, Entry[]>();
  for (const own of Map.groupBy(logs, (entry) => recordOf(entry)["spanId"]).values()) {
    const history = own.map(recordOf);
    const changed = change(history);
    if (changed === history) continue;
    for (const [at, entry] of own.entries())
      replaced.set(entry, at === 0 ? changed.map((record) => withRecord(entry, asObject(record))) : []);
  }
  if (replaced.size === 0) return entries;
  return entries
    .flatMap((entry) => replaced.get(entry) ?? entry)
    .map((entry, at) => ({ ...entry, sequence: BigInt(at + 1) }));
}

function eventNameOf({ eventName, name, attributes }: JsonObject): string {
  const given = eventName ?? name ?? asObject(attributes)["event.name"];
  return typeof given === "string" ? given : "";
}

function roleOf(message: unknown): unknown {
  if (Array.isArray(message)) return message.length === 2 ? message[0] : undefined;
  const own = asObject(message);
  const ofEvent = messageEvent.exec(eventNameOf(own))?.[1];
  return ofEvent ?? own["role"] ?? own["message.role"] ?? asObject(own["kwargs"])["type"] ?? own["type"];
}

function isInstruction(message: unknown): boolean {
  return roleOf(message) === "system" || roleOf(message) === "developer";
}

function isQuestion(message: unknown): boolean {
  return (
    (roleOf(message) === "user" || roleOf(message) === "human") && !toolResult.test(JSON.stringify(message))
  );
}

function asAssistant(message: unknown): unknown {
  return changedValues(message, (value) =>
    isJsonObject(value) && typeof value["id"] === "string"
      ? { ...value, id: "greeting" }
      : (assistantWords.get(value) ?? value),
  );
}
