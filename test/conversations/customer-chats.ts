/**
 * Chats whose texts, users and ids a test chooses, as spans of the GenAI conventions.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import { defined } from "../../src/core/defined.ts";
import type { JsonObject } from "../../src/core/json-values.ts";

export interface TurnOptions {
  readonly service: string;
  readonly session?: string | undefined;
  readonly user?: string | undefined;
  /** The history, the question and the answer. They alternate, and a user speaks first. */
  readonly texts: readonly string[];
  readonly instructions?: string;
  /** Further attributes of the model's call. */
  readonly attributes?: JsonObject;
  /** The span above the turn, as in a batch. */
  readonly parent?: JsonObject;
}

let lastNs = 0n;

/** Never the same twice, and never ahead of the clock by more than that takes. */
function nowNs(): string {
  const clockNs = BigInt(Date.now()) * 1_000_000n;
  lastNs = clockNs > lastNs ? clockNs : lastNs + 1n;
  return String(lastNs);
}

export function spanOf(service: string, attributes: JsonObject, parent?: JsonObject): JsonObject {
  const id = crypto.randomUUID().replaceAll("-", "");
  return {
    name: "step",
    traceId: parent?.["traceId"] ?? id,
    spanId: id.slice(16),
    parentSpanId: parent?.["spanId"] ?? "",
    startTimeUnixNano: nowNs(),
    endTimeUnixNano: nowNs(),
    attributes,
    resource: { attributes: { "service.name": service } },
  };
}

/** Returns a model's call, and its parent, which alone names the session and the user. */
export function turnSpans(options: TurnOptions): [call: JsonObject, turn: JsonObject] {
  const { service, session, user, texts, instructions, attributes, parent } = options;
  const said = (role: string, content: string): object => ({ role, parts: [{ type: "text", content }] });
  const messages = texts.map((text, at) => said(at % 2 === 0 ? "user" : "assistant", text));
  const system = instructions === undefined ? [] : [said("system", instructions)];
  const turn = spanOf(service, defined({ "session.id": session, "user.id": user }), parent);
  const call = {
    "gen_ai.operation.name": "chat",
    "gen_ai.request.model": "small-1",
    "gen_ai.input.messages": JSON.stringify([...system, ...messages.slice(0, -1)]),
    "gen_ai.output.messages": JSON.stringify(messages.slice(-1)),
    ...attributes,
  };
  return [spanOf(service, call, turn), turn];
}

export function traceContextOf(span: JsonObject): string {
  return `otel/traces/${String(span["traceId"])}`;
}

/** Returns the ids of the spans that are stored in the traces of these. */
export async function storedSpanIds(
  client: LedgerClient,
  spans: readonly JsonObject[],
): Promise<Set<unknown>> {
  const traces = await Array.fromAsync(new Set(spans.map(traceContextOf)), (id) =>
    Array.fromAsync(client.get(id, { key: "span" })),
  );
  return new Set(traces.flat().map((entry) => entry.json<JsonObject>()["spanId"]));
}
