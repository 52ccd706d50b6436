/**
 * The spans of an application that names its attributes itself.
 *
 * @module
 */

import type { NewAttributes } from "../../src/client/attribute-calls.ts";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { spanIdOf } from "../console/recorded-traces.ts";

export interface OwnTurn {
  readonly customer: string;
  readonly chat: string;
  readonly question: string;
  /** Further attributes of the request's span. */
  readonly more?: JsonObject;
  /** By default a moment ago. */
  readonly startMs?: number;
}

export const ownNames = {
  user: "app.customer",
  question: "app.question",
  answer: "app.reply",
  model: "app.engine",
  inputTokens: "app.tokens_in",
  outputTokens: "app.tokens_out",
} as const satisfies NewAttributes;

let lastStartMs = 0;

export function traceIdOf([span]: readonly JsonObject[]): string {
  return String(span?.["traceId"]);
}

/** Returns the span of a model's call with 100 + 10 tokens, and that of the request around it. */
export function turnOf(service: string, { customer, chat, question, more, startMs }: OwnTurn): JsonObject[] {
  lastStartMs = Math.max(lastStartMs + 10, Date.now() - 60_000);
  const at = (ms: number): string => String(BigInt((startMs ?? lastStartMs) + ms) * 1_000_000n);
  const shared = {
    traceId: crypto.randomUUID().replaceAll("-", ""),
    resource: { attributes: { "service.name": service } },
  };
  const call = { "app.engine": "gpt-4.1", "app.tokens_in": 100, "app.tokens_out": 10 };
  const request = {
    "app.customer": customer,
    "app.chat": chat,
    "app.question": question,
    "app.reply": `About "${question}": yes.`,
  };
  return [
    {
      ...shared,
      spanId: spanIdOf(2),
      parentSpanId: spanIdOf(1),
      name: "generate",
      startTimeUnixNano: at(1),
      endTimeUnixNano: at(4),
      attributes: call,
    },
    {
      ...shared,
      spanId: spanIdOf(1),
      name: "POST /chat",
      startTimeUnixNano: at(0),
      endTimeUnixNano: at(5),
      attributes: { ...request, ...more },
    },
  ];
}

/** Returns the listed conversations below a prefix, each with its user and questions. A lone trace is `trace`. */
export async function chatsBelow(client: LedgerClient, prefix: string): Promise<string[]> {
  const { conversations } = await client.conversations({ prefix, limit: Infinity });
  const lines: string[] = [];
  for (const { id, user } of conversations) {
    const { messages } = await client.conversation(id);
    const questions = messages.flatMap(({ role, parts }) =>
      role === "user" ? parts.map(({ text }) => text) : [],
    );
    lines.push(`${id.slice(prefix.length).replace(/^traces\/.*/, "trace")} ${user}: ${questions.join(" ")}`);
  }
  return lines.toSorted();
}
