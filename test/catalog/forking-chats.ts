/**
 * Running chats of the three kinds that have resume points. Any turn may go on from an earlier one.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { endlessChat, type Step } from "../../scripts/bench/rows/catalog/month.ts";
import { Thread } from "../../scripts/bench/rows/catalog/stored-chats.ts";
import { Tracer } from "../../scripts/bench/rows/catalog/traced-chats.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { pointerPayloadOf } from "../../src/readers/formats/otel/pointers.ts";
import type { Arrival } from "./arrivals.ts";

export const chatKinds = ["traced", "thread", "chat store"] as const;

export type ChatKind = (typeof chatKinds)[number];

interface Turn {
  readonly steps: readonly Step[];
  /** The ids that the saver has drawn for it. */
  readonly drawn: string[];
}

const encoder = new TextEncoder();
const prefixes = { traced: "otel/desk", thread: "langgraph", "chat store": "ai-sdk" };

export class ForkingChat {
  readonly id: string;
  /** The turns of the current branch. */
  turns: Turn[] = [];
  /** On all branches. */
  turnsMade = 0;
  readonly #kind: ChatKind;
  readonly #chat: ReturnType<typeof endlessChat>;
  #size = 0;

  constructor(kind: ChatKind, number: number) {
    this.#kind = kind;
    this.#chat = endlessChat(number, "traced", Date.UTC(2026, 0));
    this.id = `${prefixes[kind]}/${this.#chat.name}`;
  }

  /** Returns the entries of one more turn. `change` may replace its steps. */
  next(change: (steps: readonly Step[]) => readonly Step[] = (steps) => steps): Arrival[] {
    const turn = { steps: change(this.#chat.nextTurn()), drawn: [] };
    const write = { traced: this.#spans, thread: this.#checkpoints, "chat store": this.#nodes }[this.#kind];
    const arrivals = write.call(this, turn);
    this.turns.push(turn);
    this.turnsMade += 1;
    this.#size += arrivals.length;
    return arrivals;
  }

  #spans({ steps }: Turn): Arrival[] {
    const tracer = new Tracer(this.#chat);
    const spansOf = (own: readonly Step[]): ReturnType<Tracer["add"]> =>
      own.flatMap((step) => tracer.add(step, step === own.at(-1)));
    for (const earlier of this.turns) spansOf(earlier.steps);
    const spans = spansOf(steps);
    const traceId = `otel/traces/${String(spans[0]?.["traceId"])}`;
    return [
      ...spans.map((span): Arrival => [traceId, entryOf("span", { ...span, scope: {} })]),
      [this.id, create(EntrySchema, { key: "trace", payload: pointerPayloadOf(traceId) })],
    ];
  }

  #checkpoints({ steps, drawn }: Turn): Arrival[] {
    const known = this.turns.flatMap((earlier) => earlier.drawn).values();
    const draw = (): string => drawn[drawn.push(this.#chat.newId()) - 1] ?? "";
    const thread = new Thread({ ...this.#chat, newId: () => known.next().value ?? draw() });
    for (const step of this.turns.flatMap((earlier) => earlier.steps)) thread.add(step);
    return steps
      .flatMap((step) => thread.add(step).flat())
      .map(({ key, payload, metadata }) => [
        this.id,
        create(EntrySchema, { key, payload: encoder.encode(payload), metadata: { ...metadata } }),
      ]);
  }

  #nodes({ steps, drawn }: Turn): Arrival[] {
    const [asked = "", answered = ""] = [0, 1].map(() => this.#chat.newId().replaceAll("-", "").slice(16));
    const parent = this.turns.at(-1)?.drawn[0];
    drawn.push(answered);
    const place = { node: answered, parent: asked };
    const question = { id: steps[0]?.id, role: "user", parts: [{ type: "text", text: steps[0]?.text }] };
    const calls = steps
      .filter((step) => step.kind === "model")
      .map(({ id, model, inputTokens, outputTokens }) => ({
        responseId: id,
        model,
        usage: { inputTokens, outputTokens },
        providerMetadata: { gateway: { cost: String(outputTokens / 7000) } },
      }));
    const run = { ending: "finished", firstPart: 0, calls };
    const answer = { id: answered, role: "assistant", parts: steps.slice(1).flatMap(partsOf), run };
    const chunks = [{ type: "text-delta", id: "0", delta: "So" }];
    return [
      entryOf("message", question, { node: asked, ...(parent && { parent }) }),
      entryOf("start", { messageId: answered }, place),
      entryOf("chunks", chunks, { producer: String(this.#size + 2), batch: "1" }),
      entryOf("message", answer, place),
    ].map((entry) => [this.id, entry]);
  }
}

export function entryOf(key: string, json: unknown, metadata: Record<string, string> = {}): Entry {
  return create(EntrySchema, { key, payload: encoder.encode(JSON.stringify(json)), metadata });
}

function partsOf(step: Step): object[] {
  if (step.kind !== "tool")
    return [{ type: "step-start" }, ...(step.text === "" ? [] : [{ type: "text", text: step.text }])];
  const { call, hasFailed, text } = step;
  const outcome = hasFailed
    ? { state: "output-error", errorText: text }
    : { state: "output-available", output: text };
  return [{ type: `tool-${call.tool}`, toolCallId: call.id, input: call.input, ...outcome }];
}
