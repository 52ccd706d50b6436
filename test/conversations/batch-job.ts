/**
 * The spans of a job that answers many chats, each with one call of a model.
 *
 * @module
 */

import { hash } from "node:crypto";
import type { JsonObject } from "../../src/core/json-values.ts";

export interface BatchJob {
  readonly name: string;
  readonly chats: number;
  /** The number of its first chat. */
  readonly from?: number;
  /** False to give each chat a trace of its own, without the job's span. */
  readonly isOneTrace: boolean;
  /** Each run has other traces, and the earlier runs as its history. */
  readonly run?: number;
}

export const outputTokensPerChat = 10;
const beginNs = BigInt(Date.UTC(2026, 0)) * 1_000_000n;
const origin = { resource: { attributes: { "service.name": "shop" } }, scope: { name: "batch-job" } };

export function ticketIdOf({ name }: BatchJob, chat: number): string {
  return `otel/shop/${name}-${chat}`;
}

export function traceIdOf({ name, isOneTrace, run = 0 }: BatchJob, chat = 0): string {
  return hash("md5", `${name} ${run} ${isOneTrace ? "" : chat}`);
}

/** The job's own span comes last, and only with the first chats. */
export function spansOfJob(job: BatchJob): JsonObject[] {
  const { name, chats, from = 0, isOneTrace, run = 0 } = job;
  const startNs = beginNs + BigInt(run) * 60_000_000_000n;
  const spanOf = (chat: number, spanName: string, attributes: JsonObject): JsonObject => ({
    ...origin,
    traceId: traceIdOf(job, chat),
    spanId: hash("md5", `${spanName} ${run} ${chat}`).slice(0, 16),
    name: spanName,
    startTimeUnixNano: String(startNs),
    endTimeUnixNano: String(startNs + 1_000_000_000n),
    attributes,
  });
  const root = spanOf(0, "nightly job", {});
  const calls = Array.from({ length: chats }, (_, at) => {
    const chat = from + at;
    const said = Array.from({ length: run + 1 }, (_, turn) => turnOf(`${name} ${chat} ${turn}`)).flat();
    const call = spanOf(chat, "chat", {
      "gen_ai.conversation.id": `${name}-${chat}`,
      "user.id": `user-${chat}`,
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": "stand-in",
      "gen_ai.usage.output_tokens": outputTokensPerChat,
      "gen_ai.input.messages": JSON.stringify(said.slice(0, -1)),
      "gen_ai.output.messages": JSON.stringify(said.slice(-1)),
    });
    return isOneTrace ? { ...call, parentSpanId: root["spanId"] } : call;
  });
  return isOneTrace && from === 0 ? [...calls, root] : calls;
}

function turnOf(subject: string): JsonObject[] {
  const question = Array.from({ length: 15 }, (_, at) => hash("sha256", `${subject} ${at}`)).join(" ");
  return [
    { role: "user", parts: [{ type: "text", content: question }] },
    { role: "assistant", parts: [{ type: "text", content: `The answer to ${subject}.` }] },
  ];
}
