/**
 * The records of a traced chat in which each call of the model repeats the whole history.
 *
 * @module
 */

import { hash } from "node:crypto";
import type { JsonObject } from "../../src/core/json-values.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { entriesOfRecording, type TraceRecording } from "./trace-recording.ts";

/** The history is one attribute of JSON, two attributes for each message, or a log record for each message. */
export const historyForms = ["json", "flattened", "logs"] as const;

export interface LongChat {
  readonly name: string;
  readonly form: (typeof historyForms)[number];
  readonly turns: number;
  /** Of each answer. */
  readonly sentences?: number;
  readonly isOneTrace?: boolean;
}

interface Said {
  readonly role: string;
  readonly content: string;
}

export const tokensPerTurn = { input: 100, output: 20 };
const beginNs = BigInt(Date.UTC(2026, 0)) * 1_000_000n;
const origin = { resource: { attributes: { "service.name": "garden" } }, scope: { name: "long-chat" } };

export function conversationIdOf({ name }: LongChat): string {
  return `otel/garden/${name}`;
}

export function saidIn({ sentences = 10 }: LongChat, turn: number): [question: Said, answer: Said] {
  return [
    { role: "user", content: `What does the fern in bed ${turn} need?` },
    { role: "assistant", content: `Bed ${turn}:${" It likes shade and damp soil.".repeat(sentences)}` },
  ];
}

/** Yields the records of each turn. Its root comes last, and alone names the conversation and the user. */
export function* turnsOfChat(chat: LongChat): Generator<JsonObject[], void> {
  const history: Said[] = [{ role: "system", content: "You advise gardeners." }];
  for (let turn = 0; turn < chat.turns; turn++) {
    const traceId = hash("md5", `${chat.name} ${chat.isOneTrace === true ? "" : turn}`);
    const spanOf = (name: string, attributes: JsonObject): JsonObject => ({
      ...origin,
      traceId,
      spanId: hash("md5", `${name} ${turn}`).slice(0, 16),
      name,
      startTimeUnixNano: timeOf(turn, 0),
      endTimeUnixNano: timeOf(turn, 1e9),
      attributes,
    });
    const [question, answer] = saidIn(chat, turn);
    history.push(question);
    const root = spanOf("turn", { "gen_ai.conversation.id": chat.name, "user.id": `user-of-${chat.name}` });
    const call = spanOf("chat", {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": "stand-in",
      "gen_ai.usage.input_tokens": tokensPerTurn.input,
      "gen_ai.usage.output_tokens": tokensPerTurn.output,
      ...attributesOf(chat, history, answer),
    });
    const logs = (chat.form === "logs" ? eventsOf(history, answer) : []).map((event, at) => ({
      ...origin,
      traceId,
      spanId: call["spanId"],
      timeUnixNano: timeOf(turn, at),
      ...event,
    }));
    yield [...logs, { ...call, parentSpanId: root["spanId"] }, root];
    history.push(answer);
  }
}

/** Returns the entries that a server would store. The conversation's own context is the first. */
export function contextsOfChat(chat: LongChat): Map<string, Entry[]> {
  const pointers: TraceRecording["contexts"][string] = [];
  const contexts = { [conversationIdOf(chat)]: pointers };
  const traces = Map.groupBy([...turnsOfChat(chat)].flat(), ({ traceId }) => String(traceId));
  for (const [traceId, records] of traces) {
    const context = `otel/traces/${traceId}`;
    contexts[context] = records.map((json) => ({ key: "name" in json ? "span" : "log", json }));
    pointers.push({ key: "trace", json: { context, traceId } });
  }
  return entriesOfRecording({ contexts });
}

function timeOf(turn: number, offsetNs: number): string {
  return String(beginNs + BigInt(turn) * 60_000_000_000n + BigInt(offsetNs));
}

function attributesOf({ form }: LongChat, history: readonly Said[], answer: Said): JsonObject {
  if (form === "logs") return {};
  if (form === "flattened")
    return { ...flattened("llm.input_messages", history), ...flattened("llm.output_messages", [answer]) };
  const jsonOf = (messages: readonly Said[]): string =>
    JSON.stringify(messages.map(({ role, content }) => ({ role, parts: [{ type: "text", content }] })));
  return { "gen_ai.input.messages": jsonOf(history), "gen_ai.output.messages": jsonOf([answer]) };
}

function flattened(prefix: string, messages: readonly Said[]): JsonObject {
  return Object.fromEntries(
    messages.flatMap(({ role, content }, at) => [
      [`${prefix}.${at}.message.role`, role],
      [`${prefix}.${at}.message.content`, content],
    ]),
  );
}

function eventsOf(history: readonly Said[], answer: Said): JsonObject[] {
  return [
    ...history.map(({ role, content }) => ({ eventName: `gen_ai.${role}.message`, body: { content } })),
    { eventName: "gen_ai.choice", body: { index: 0, finish_reason: "stop", message: answer } },
  ];
}
