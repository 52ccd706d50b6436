/**
 * Gives the messages of a moved chat the figures that its traces had. The chat store writes them as `TracedMessage`.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, finishes, jsonOf, type Message, type Notice, type Part } from "../../message.ts";
import { amountOf } from "../response/cost.ts";
import { extrasOf, tokensOf } from "../usage.ts";
import { objectsIn } from "../words.ts";
import { failure } from "./facts.ts";

const wordless: Notice = {
  kind: "notice",
  text: "The words of this step were in traces, which a move has erased.",
};

export function timeNsIn(timeMs: unknown): bigint | undefined {
  return typeof timeMs === "number" && Number.isSafeInteger(timeMs) && timeMs > 0
    ? BigInt(timeMs) * 1_000_000n
    : undefined;
}

/** `traced` has a list for each entry: its messages in order, and between them those that have an `id` and are not stored. */
export function withMovedFigures(
  messages: readonly Message[],
  traced: ReadonlyMap<bigint | undefined, readonly JsonObject[]>,
): readonly Message[] {
  if (traced.size === 0) return messages;
  const left = new Map([...traced].map(([sequence, list]) => [sequence, list.toReversed()]));
  return messages.flatMap((message) => {
    const list = left.get(message.sequence) ?? [];
    const unstored = (): Message[] => {
      const run = list.splice(list.findLastIndex(({ id }) => id === undefined) + 1).reverse();
      return run.map((figures) => ({ ...unstoredMessage(figures, message), sequence: message.sequence }));
    };
    const before = unstored();
    // A transcript has no message for results that stand beside their calls.
    const figures = list.at(-1)?.["role"] === message.role ? list.pop() : undefined;
    return [...before, figures === undefined ? message : completed(message, figures), ...unstored()];
  });
}

function completed(message: Message, figures: JsonObject): Message {
  const tools = objectsIn(figures["tools"]);
  const calls = message.parts.filter((part) => part.kind === "call");
  const durationsMs = new Map(calls.map(({ id }, at) => [id, amountOf(tools[at]?.["durationMs"])]));
  const parts = message.parts.flatMap((part): Part[] => {
    if (part.kind === "result")
      return [{ ...part, ...defined({ durationMs: durationsMs.get(part.callId) }) }];
    // The traces have told that a later call has failed.
    return part.kind === "notice" && part.isError === true && !("error" in figures) ? [] : [part];
  });
  // A stored total may have stood for several calls.
  return { ...message, tokens: undefined, ...factsOf(figures), parts };
}

function unstoredMessage(figures: JsonObject, neighbour: Message): Message {
  const { id, role, timeMs, agent, isSideCall, isCall, error, tools } = figures;
  const responseId = firstText(id) ?? "";
  const parts = [
    // A question needs a content to be a turn.
    role === "user" ? dataPart("question", wordless.text) : wordless,
    ...objectsIn(tools).flatMap((tool, at) => toolParts(tool, `${responseId}-${at}`)),
    ...(typeof error === "string" ? [failure(error)] : []),
  ];
  return {
    role: firstText(role) ?? "assistant",
    parts,
    ...factsOf(figures),
    ...defined({ agent: firstText(agent), timeNs: timeNsIn(timeMs) ?? neighbour.timeNs }),
    ...(isSideCall === true && { isSideCall }),
    ...(isCall === true ? { responseId } : { hasNoCall: true }),
  };
}

function toolParts({ name, status, durationMs, error }: JsonObject, id: string): Part[] {
  const call = { kind: "call", id, name: firstText(name) ?? "", arguments: jsonOf(null) } as const;
  if (status === "pending") return [call];
  const outcome = { isError: status === "error", isRejected: status === "rejected" };
  const value = jsonOf(firstText(error));
  return [
    call,
    {
      kind: "result",
      callId: id,
      name: call.name,
      value,
      ...outcome,
      ...defined({ durationMs: amountOf(durationMs) }),
    },
  ];
}

function factsOf({
  labels,
  model,
  usage,
  tier,
  billing,
  cost,
  durationMs,
  finish,
}: JsonObject): Partial<Message> {
  const tokens = tokensOf(usage);
  const { provider, counts } = asObject(billing);
  const extras = extrasOf(
    Object.fromEntries(Object.entries(asObject(counts)).map(([name, count]) => [name, amountOf(count)])),
  );
  return defined({
    labels: labels === undefined ? undefined : asList(labels).filter((label) => typeof label === "string"),
    model: firstText(model),
    tokens: tokens && {
      ...tokens,
      ...defined({ tier: firstText(tier), provider: firstText(provider), extras }),
    },
    cost: amountOf(cost),
    durationMs: amountOf(durationMs),
    finish: finishes.find((known) => known === finish),
  });
}
