/**
 * The traces of turns, and the applications that send nothing else.
 *
 * @module
 */

import { createLedgerClient } from "../../../src/client/index.ts";
import type { JsonObject } from "../../../src/core/json-values.ts";
import { send } from "../../console/recorded-traces.ts";
import { outageMsMax } from "../../conversations/erasure-model.ts";
import { callOf } from "../../conversations/shared-turns.ts";
import { until } from "../../support/until.ts";
import { post } from "../otel/requests.ts";
import { type Adapter, type ChatAddress, messagesOf, type Person, type Turn } from "./chats.ts";

export function traceContextOf({ application }: Person, { traceId }: Turn): string {
  return `${application}/otel/traces/${traceId}`;
}

/**
 * Only the root names the chat and the user. A log record, an evaluation and a score repeat the turn's word. The trace's id decides
 * what comes before the root. Requests are repeated, as with an exporter.
 */
export async function sendTrace(
  url: string,
  { application, user, id }: ChatAddress,
  { traceId, word, question, answer }: Turn,
  { earlier, startMs }: { readonly earlier: readonly Turn[]; readonly startMs: number },
): Promise<void> {
  const prefix = `${application}/otel/`;
  const [root, call] = [traceId.slice(0, 16), traceId.slice(16)];
  const resource = { attributes: { "service.name": "web" } };
  const now = `${Date.now()}000000`;
  const span = { traceId, resource, startTimeUnixNano: `${startMs}000000`, endTimeUnixNano: now };
  const response = { "gen_ai.response.id": `chatcmpl-${traceId}` };
  const attributes = { ...callOf({ question, answer, history: messagesOf(earlier) }), ...response };
  const evaluation = {
    ...response,
    "event.name": "gen_ai.evaluation.result",
    "gen_ai.evaluation.name": "tone",
    "gen_ai.evaluation.score.value": 1,
    "gen_ai.evaluation.explanation": word,
  };
  const exporting = (record: JsonObject) => (): Promise<void> => send(url, [record], prefix);
  const remarks = [
    exporting({ traceId, spanId: call, resource, timeUnixNano: now, body: `looked up ${word}` }),
    exporting({ resource, timeUnixNano: now, attributes: evaluation }),
    () => sendScore(url, prefix, { id: traceId, traceId, name: "helpful", value: 1, comment: word }),
  ];
  const isEarly = (_: unknown, at: number): boolean => traceId.charAt(at) < "8";
  for (const request of [
    exporting({ ...span, name: "chat", spanId: call, parentSpanId: root, attributes }),
    ...remarks.filter(isEarly),
    exporting({ ...span, name: "turn", spanId: root, attributes: { "session.id": id, "user.id": user } }),
    ...remarks.filter((remark, at) => !isEarly(remark, at)),
  ])
    await until("the record is taken", () => request().then(() => true), outageMsMax);
}

async function sendScore(url: string, prefix: string, score: JsonObject): Promise<void> {
  const answer = await post(`${url}/api/public/scores`, JSON.stringify(score), { "ledger-prefix": prefix });
  if (!answer.ok) throw new Error(await answer.text());
}

export function tracedApplications(url: string): Adapter[] {
  const client = createLedgerClient({ url });
  const conversationOf = ({ application, id }: ChatAddress): string => `${application}/otel/web/${id}`;
  const traced: Adapter = {
    name: "traces",
    traces: "only",
    conversationOf,
    say: async (_chat, _turn, pause) => await pause?.(),
    async read(chat) {
      const prefix = conversationOf(chat);
      const { conversations } = await client.conversations({ prefix, user: chat.user });
      if (!conversations.some(({ id }) => id === prefix)) return { messages: [], notes: [] };
      const { messages } = await client.conversation(prefix);
      const said = messages.filter(({ role }) => role !== "system");
      return { messages: said.flatMap(({ parts }) => parts.map(({ text }) => text)), notes: [] };
    },
  };
  return [traced, { ...traced, name: "traces with a shared id", sharedId: "desk" }];
}
