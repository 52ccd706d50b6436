/**
 * Small trees of spans around the calls of a model, and the chat that is read from them.
 *
 * @module
 */

import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { conversationIn, storedSpans, type WrittenSpan } from "./written-traces.ts";

export interface Node {
  readonly name?: string;
  readonly kind?: number;
  readonly attributes?: Record<string, unknown>;
  readonly error?: string;
  readonly delayMs?: number;
  /** Moves only its own end. */
  readonly longerMs?: number;
  readonly restNs?: number;
  readonly children?: readonly Node[];
}

export const [bike, dog, cat] = ["Can I take my bike?", "And what about a dog?", "May my cat come too?"];
export const [forBike, forDog, forCat] = [
  "Bikes cost three euros.",
  "Dogs travel for free.",
  "Cats need a basket.",
];
export const turns = [
  [bike, forBike],
  [dog, forDog],
  [cat, forCat],
] as const;
export const rules = "You sell tickets.";

export const said = (role: string, content: string) => ({ role, parts: [{ type: "text", content }] });

/** The texts of `history` are the user's and the model's in turn. */
export function model(instructions: string, history: readonly (string | string[])[], answer?: string): Node {
  const input = history.flatMap((texts, at) =>
    [texts].flat().map((text) => said(at % 2 === 0 ? "user" : "assistant", text)),
  );
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.input.messages": JSON.stringify([
      ...(instructions ? [said("system", instructions)] : []),
      ...input,
    ]),
    "gen_ai.output.messages": answer && JSON.stringify([said("assistant", answer)]),
  };
  return { attributes };
}

export function run(input: string, output: string | undefined, ...children: Node[]): Node {
  return {
    attributes: { "openinference.span.kind": "CHAIN", "input.value": input, "output.value": output },
    children,
  };
}

export const request = (...children: Node[]): Node => ({ children });
export const failed = (node: Node, error: string): Node => ({ ...node, error });
export const ofKind = (kind: string, attributes: object, ...children: Node[]): Node => ({
  attributes: { "openinference.span.kind": kind, ...attributes },
  children,
});

/** Each root is a trace. */
export async function read(...roots: Node[]): Promise<Conversation> {
  return await conversationIn(await storedTrees(roots), "otel/shop/chat");
}

export function storedTrees(roots: readonly Node[]): ReturnType<typeof storedSpans> {
  const spans: WrittenSpan[] = [];
  let clock = 0;
  const add = (
    { children = [], delayMs = 0, longerMs = 0, attributes, ...rest }: Node,
    trace: number,
    parent?: number,
  ): void => {
    const id = (clock += 1 + delayMs);
    for (const child of children) add(child, trace, id);
    spans.push({
      ...rest,
      trace,
      id,
      ...(parent && { parent }),
      end: (clock += 1) + longerMs,
      attributes: { "session.id": "chat", ...attributes },
    });
  };
  for (const [at, root] of roots.entries()) add(root, at + 1);
  return storedSpans(spans);
}

/** Returns the texts of the user and of the answers. Those on abandoned branches are in brackets. */
export function chatOf({ messages }: Conversation): string[] {
  return messages
    .filter(({ role, agent }) => agent === undefined && (role === "user" || role === "assistant"))
    .flatMap(({ parts, dropped }) =>
      parts.flatMap((part) => (part.kind !== "text" ? [] : dropped ? `(${part.text})` : part.text)),
    );
}

export const rolesOf = ({ messages }: Conversation): string => messages.map(({ role }) => role).join(" ");
export const modelCallsOf = (conversation: Conversation): number =>
  stepsOf(conversation).filter(({ kind }) => kind === "model").length;
