/**
 * Sends a chat as OpenInference traces it: one trace, with one call of a model, for each turn.
 *
 * @module
 */

import { createHash } from "node:crypto";
import type { JsonObject } from "../../src/core/json-values.ts";
import { send, spanIdOf } from "./recorded-traces.ts";

export interface ModelCall {
  readonly question?: string;
  readonly answer: string;
  readonly finish?: string;
  readonly instructions?: string;
  /** The number of earlier turns that the request has; all unless given. */
  readonly keptTurns?: number;
  readonly parameters?: JsonObject;
  readonly tools?: readonly JsonObject[];
  /** Retrieved before the call. */
  readonly documents?: readonly { readonly id: string; readonly score: number; readonly content: string }[];
  readonly release?: string;
  readonly metadata?: JsonObject;
}

/** Returns the id of the conversation. */
export async function sendCalls(url: string, session: string, calls: readonly ModelCall[]): Promise<string> {
  const history: [role: string, content: string][] = [];
  const beganMs = Date.now() - 3_600_000;
  for (const [at, call] of calls.entries()) {
    const {
      question = `Question ${at + 1} of ${session}`,
      answer,
      keptTurns = at,
      instructions,
      documents,
      release,
    } = call;
    const sent = [
      ...(instructions ? [["system", instructions]] : []),
      ...history.slice(2 * (at - keptTurns)),
      ["user", question],
    ];
    history.push(["user", question], ["assistant", answer]);
    const spanOf = (number: number, attributes: JsonObject): JsonObject => ({
      traceId: createHash("sha256").update(`${session} ${at}`).digest("hex").slice(0, 32),
      spanId: spanIdOf(number),
      name: "step",
      startTimeUnixNano: `${beganMs + at * 10_000 + number * 1000}000000`,
      endTimeUnixNano: `${beganMs + at * 10_000 + number * 1000 + 800}000000`,
      attributes: { "session.id": session, ...attributes },
      resource: { attributes: { "service.name": "shop", ...(release && { "service.version": release }) } },
    });
    const retrieval = documents && {
      "openinference.span.kind": "RETRIEVER",
      "input.value": question,
      ...flattened("retrieval.documents", "document", documents),
    };
    const model = {
      ...attributesOf(call),
      ...flattened(
        "llm.input_messages",
        "message",
        sent.map(([role, content]) => ({ role, content })),
      ),
    };
    await send(url, [...(retrieval ? [spanOf(1, retrieval)] : []), spanOf(2, model)]);
  }
  return `otel/shop/${session}`;
}

function attributesOf({
  answer,
  finish = "stop",
  parameters = {},
  tools = [],
  metadata,
}: ModelCall): JsonObject {
  const schemas = tools.map((tool) => ({
    json_schema: JSON.stringify({ type: "function", function: tool }),
  }));
  return {
    "openinference.span.kind": "LLM",
    "llm.model_name": "gpt-4.1",
    "llm.invocation_parameters": JSON.stringify(parameters),
    "llm.finish_reason": finish,
    "llm.token_count.prompt": 837,
    "llm.token_count.completion": answer === "" ? 0 : 80,
    ...flattened("llm.output_messages", "message", [{ role: "assistant", content: answer }]),
    ...flattened("llm.tools", "tool", schemas),
    ...(metadata && { metadata: JSON.stringify(metadata) }),
  };
}

function flattened(list: string, item: string, all: readonly object[]): JsonObject {
  return Object.fromEntries(
    all.flatMap((fields, at) =>
      Object.entries(fields).map(([name, value]) => [`${list}.${at}.${item}.${name}`, value]),
    ),
  );
}
