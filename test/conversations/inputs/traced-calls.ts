/** Sends calls of a model in the form of the GenAI conventions, each as a trace of its own. */

import { expect } from "bun:test";
import type { LedgerClient, TranscriptMessage } from "../../../src/client/index.ts";
import type { JsonObject } from "../../../src/core/json-values.ts";
import { send, spanIdOf } from "../../console/recorded-traces.ts";
import { until } from "../../support/until.ts";
import { traceContext } from "../erasing.ts";

export interface TracedCall {
  readonly instructions?: string;
  /** In turns of the user and the assistant. The last is the user's. */
  readonly history: readonly string[];
  readonly answer?: string;
  readonly release?: string;
  readonly attributes?: JsonObject;
  /** Further fields of the span. */
  readonly span?: JsonObject;
  /** Further spans of the trace, each of which ends before the call. */
  readonly before?: readonly JsonObject[];
}

export const talk = ["My order is 4711.", "Thank you.", "Is it late?", "A little.", "Which order was it?"];

export function toolOf(name: string, description = "Does it."): object {
  return { type: "function", name, description, parameters: { type: "object" } };
}

export function said(role: string, content: string): object {
  return { role, parts: [{ type: "text", content }] };
}

/** Returns the id of the conversation. The call at position N is in `traceContext("CHAT N")`. */
export async function traceCalls(url: string, chat: string, calls: readonly TracedCall[]): Promise<string> {
  for (const [
    at,
    { instructions, history, answer, release = "1.4", attributes, span, before = [] },
  ] of calls.entries()) {
    const messages = history.map((text, nth) =>
      said((history.length - nth) % 2 === 1 ? "user" : "assistant", text),
    );
    const own = {
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": "gpt-4.1",
      "gen_ai.usage.input_tokens": 837,
      "gen_ai.usage.output_tokens": 80,
      "gen_ai.response.finish_reasons": ["stop"],
      ...(history.length > 0 && {
        "gen_ai.input.messages": JSON.stringify([
          ...(instructions ? [said("system", instructions)] : []),
          ...messages,
        ]),
      }),
      ...(answer !== undefined && { "gen_ai.output.messages": JSON.stringify([said("assistant", answer)]) }),
      ...attributes,
    };
    const records = [...before, own].map((each, nth) => ({
      traceId: traceContext(`${chat} ${at}`).slice(-32),
      spanId: spanIdOf(nth + 1),
      name: "step",
      startTimeUnixNano: `${1_798_000_000 + at}${nth}00000000`,
      endTimeUnixNano: `${1_798_000_000 + at}${nth}50000000`,
      attributes: { "gen_ai.conversation.id": chat, ...each },
      resource: { attributes: { "service.name": "desk", "service.version": release } },
      ...(each === own && span),
    }));
    // A node that has just joined may refuse a request, which an exporter then repeats.
    await until("the spans are taken", () => send(url, records).then(() => true));
  }
  return `otel/desk/${chat}`;
}

/** Release 1.5 changes the instructions, the parameters and the tools, and sends only the last turn. */
export function badRelease(): TracedCall[] {
  const usual = {
    instructions: "You help with orders.\nAsk for the number.\nBe kind.",
    attributes: {
      "gen_ai.request.temperature": 0.2,
      "gen_ai.tool.definitions": JSON.stringify([toolOf("get_order"), toolOf("track"), toolOf("cancel")]),
    },
  };
  const documents = [{ id: "policy-2019.pdf", score: 0.82, content: "Refunds take a month." }];
  return [
    { ...usual, history: talk.slice(0, 1), answer: "Thank you." },
    { ...usual, history: talk.slice(0, 3), answer: "A little." },
    {
      instructions: "You help with orders.\nGuess the number.\nBe kind.",
      history: [...talk.slice(2, 4), "Refunds take a month.\n\nQuestion: Which order was it?"],
      answer: "It was order 12",
      release: "1.5",
      before: [
        { "gen_ai.operation.name": "retrieval", "gen_ai.retrieval.documents": JSON.stringify(documents) },
      ],
      attributes: {
        "gen_ai.request.temperature": 1.3,
        "gen_ai.request.max_tokens": 80,
        "gen_ai.response.finish_reasons": ["length"],
        "gen_ai.tool.definitions": JSON.stringify([
          toolOf("get_order"),
          toolOf("track", "Guesses."),
          toolOf("refund"),
        ]),
      },
    },
  ];
}

export async function answersOf(client: LedgerClient, id: string): Promise<TranscriptMessage[]> {
  return (await client.conversation(id)).messages.filter(({ role }) => role === "assistant");
}

/** Takes a conversation of `badRelease`. */
export async function expectBadInput(client: LedgerClient, id: string): Promise<void> {
  expect(await client.input(id)).toMatchObject({
    instructions: "You help with orders.\nGuess the number.\nBe kind.",
    tools: [{ name: "get_order" }, { name: "track" }, { name: "refund" }],
    changes: { addedTools: ["refund"], removedTools: ["cancel"], changedTools: ["track"] },
    history: { unsentCount: 2, unsentAreFirst: true },
  });
  const lines = await Array.fromAsync(client.flaggedAnswers({ prefix: id, finish: "length" }));
  expect(lines).toMatchObject([{ flags: ["length"], input: { parameters: { max_tokens: 80 } } }]);
}
