/**
 * Spans of model calls that several traces tell.
 *
 * @module
 */

import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { storedSpans, type WrittenSpan } from "../conversations/written-traces.ts";

export interface Call {
  readonly trace: number;
  readonly startMs?: number;
  readonly endMs?: number;
  readonly service?: string;
  readonly session?: string;
  readonly user?: string;
  readonly responseId?: string | null;
  readonly model?: string;
  readonly tokens?: readonly [number, number] | null;
  readonly cost?: number;
  readonly error?: string;
  /** The input, and then the answer. */
  readonly messages?: readonly object[];
}

export const responseId = "msg_01Xc4Rb7Tq2Ln9Vw5Hk8Pd";
const firstMs = 1_750_000_000_000;

export const said = (role: string, content: string): object => ({ role, parts: [{ type: "text", content }] });
export const exchange: readonly object[] = [
  said("user", "My boiler is leaking."),
  said("assistant", "Close the valve below it."),
];

export function spanOf(call: Call): WrittenSpan {
  const {
    trace,
    startMs = 10,
    endMs = startMs + 400,
    tokens = [500, 9],
    messages,
    service = "shop",
    error,
  } = call;
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.request.model": call.model ?? "claude-sonnet-4-6",
    "gen_ai.response.id": call.responseId === undefined ? responseId : (call.responseId ?? undefined),
    "gen_ai.usage.input_tokens": tokens?.[0],
    "gen_ai.usage.output_tokens": tokens?.[1],
    "gen_ai.usage.cost": call.cost,
    "gen_ai.input.messages": messages && JSON.stringify(messages.slice(0, -1)),
    "gen_ai.output.messages": messages && JSON.stringify(messages.slice(-1)),
    "session.id": call.session,
    "user.id": call.user,
  };
  return { trace, id: firstMs + startMs, end: firstMs + endMs, service, attributes, ...(error && { error }) };
}

export function send(ledger: Ledger, call: Call, prefix?: string): Promise<void> {
  return sendSpan(ledger, spanOf(call), prefix);
}

export async function sendSpan(ledger: Ledger, span: WrittenSpan, prefix = "otel/"): Promise<void> {
  for (const [contextId, entries] of await storedSpans([span], prefix))
    await appendEntries(ledger, contextId, entries);
}

/** Returns a trace without an id for each call of a chat: a refund, its result, and two further questions. */
export function refundChat(firstTrace: number, callId: string, order = 1182): Call[] {
  const asking = (given: unknown): object => ({
    role: "assistant",
    parts: [{ type: "tool_call", id: callId, name: "refund", arguments: given }],
  });
  const history = [
    said("user", `Order ${order} came broken.`),
    asking({ order }),
    { role: "tool", parts: [{ type: "tool_call_response", id: callId, response: "done" }] },
    said("assistant", `Order ${order} is settled.`),
    ...["mugs", "trays"].flatMap((thing) => [
      said("user", `Do you sell ${thing}?`),
      said("assistant", `Yes, ${thing}.`),
    ]),
  ];
  return [2, 4, 6, 8].map((length, nth) => ({
    trace: firstTrace + nth,
    startMs: 1000 * (firstTrace + nth),
    responseId: null,
    messages: nth === 0 ? [...history.slice(0, 1), asking(`{"order": ${order}}`)] : history.slice(0, length),
  }));
}
