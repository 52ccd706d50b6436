/**
 * The messages of a proven conversation, complete and as they were written: nothing is folded, shortened or read as Markdown.
 *
 * @module
 */

import { type Json, membersOf, textOf } from "../../core/json-view.ts";
import type { PlacedMessage } from "../conversation.ts";
import type { Attachment, Message, Part, ToolResult } from "../message.ts";
import { type Turn, turnsOf } from "../turns.ts";
import { type Child, element, type Markup } from "./markup.ts";
import type { Gap, ProvenConversation } from "./open.ts";

const speakers = new Map([
  ["user", "User"],
  ["assistant", "Assistant"],
  ["system", "System"],
  ["tool", "Tool"],
]);
const droppedWords = {
  removed: "The application later removed this message from its history.",
  branch: "The application later went on from an earlier point, without this message.",
} as const;

/** A gap stands before the next message of its context, or of a later trace; otherwise at the end. */
export function transcriptOf({ conversation, contexts }: ProvenConversation): Markup[] {
  const parts = new Map(contexts.map(({ contextId }, at) => [contextId, at]));
  const waiting = contexts.map(({ gaps }) => gaps.toReversed());
  const drawn: Markup[] = [];
  const drawGaps = (at: number, before = Infinity): void => {
    const gaps = waiting[at] ?? [];
    for (let gap = gaps.at(-1); gap !== undefined && gap.from < before; gaps.pop(), gap = gaps.at(-1))
      drawn.push(gapOf(gap, at));
  };
  const partOf = (message: Message): number => parts.get((message as PlacedMessage).contextId) ?? 0;
  const placeOf = (message: Message): string => `part ${partOf(message) + 1}, record ${message.sequence}`;
  let done = 0;
  for (const [index, turn] of turnsOf(conversation.messages).entries()) {
    const at = partOf(turn.message);
    if (conversation.source === "otel") for (; done < at; done += 1) drawGaps(done);
    drawGaps(at, Number(turn.message.sequence));
    drawn.push(turnOf(turn, index + 1, placeOf));
  }
  for (; done < contexts.length; done += 1) drawGaps(done);
  return drawn;
}

function gapOf({ from, to, erasure: { erasedAtNs, by, reason } }: Gap, at: number): Markup {
  const records =
    from === to ? `Record ${from} of part ${at + 1} was` : `Records ${from} to ${to} of part ${at + 1} were`;
  return element(
    "section.gap",
    element("h3", element("b", "Erased")),
    element("p", `${records} erased on ${timeOf(erasedAtNs)} by `, quoted(by), "."),
    reason && element("p", "The reason given: ", quoted(reason)),
  );
}

function turnOf({ message, parts, answers }: Turn, number: number, placeOf: (of: Message) => string): Markup {
  const { role, agent, model, timeNs, dropped } = message;
  const facts = [
    agent && ["within ", quoted(agent)],
    timeNs !== undefined && timeOf(timeNs),
    model && element("bdi", model),
  ];
  const drawPart = (part: Part): Child => {
    if (part.kind !== "call") return contentOf(part);
    const answer = answers.get(part);
    return element(
      answer?.result.isError ? "div.tool failed" : "div.tool",
      element("p.label", "Calls the tool ", quoted(part.name), " with:"),
      valueOf(part.arguments),
      answer
        ? resultOf(answer.result, ` (${placeOf(answer.message)})`)
        : element("p.label", "No result is recorded."),
    );
  };
  return element(
    role === "user" ? "section.said asks" : "section.said",
    element(
      "h3",
      element("b", `${number}. `, speakers.get(role) ?? quoted(role)),
      [...facts, placeOf(message)].map((fact) => fact && [" · ", fact]),
    ),
    dropped && element("p.label", element("b", droppedWords[dropped])),
    parts.map(drawPart),
  );
}

function contentOf(part: Exclude<Part, { kind: "call" }>): Child {
  switch (part.kind) {
    case "text":
      return element("pre", part.text);
    case "reasoning":
      return [element("p.label", "The model's reasoning:"), element("pre", part.text)];
    case "notice":
      return [element("p.label", part.isError ? "A failure:" : "An event:"), element("pre", part.text)];
    case "data":
      return [element("p.label", "Data ", quoted(part.label), ":"), valueOf(part.value)];
    case "result":
      return element(
        part.isError ? "div.tool failed" : "div.tool",
        resultOf(part, part.name && [" ", quoted(part.name)]),
      );
    case "file":
      return attachmentOf(part);
  }
}

function resultOf({ isError, value }: ToolResult, note: Child): Child {
  const outcome = isError ? element("b", "Failure of the tool") : "Result of the tool";
  return [element("p.label", outcome, note, ":"), valueOf(value)];
}

/** An object has a line for each field. Strings in it keep their quotes, so that none can pass for a field. */
function valueOf(json: Json): Markup {
  const [members] = membersOf(json, 0, Infinity);
  const decoder = new TextDecoder();
  const lines = members.flatMap(([name, value]) =>
    name === undefined ? [] : `${decoder.decode(name)}: ${decoder.decode(value)}`,
  );
  return element("pre.value", lines.length > 0 ? lines.join("\n") : textOf(json));
}

/** Only a picture whose bytes are in the message is shown. An address stays text. */
function attachmentOf({ name, mediaType = "", url = "", base64 }: Attachment): Child {
  const src = base64 === undefined ? url : `data:${mediaType};base64,${base64}`;
  const isHeld = src.startsWith("data:");
  const isPicture = /^data:image\/(?:png|jpeg|gif|webp);base64,/.test(src);
  const where = isHeld ? "its contents are in the evidence" : "its contents are not in this file";
  return [
    element(
      "p.label",
      "An attachment",
      [name, mediaType].map((fact) => fact && [" ", quoted(fact)]),
      `; ${where}.`,
    ),
    !isHeld && url && element("pre.value", url),
    isPicture &&
      !/[^\w+/=:;,-]/.test(src) && { ...element("img"), attributes: { src, alt: "The attached picture" } },
  ];
}

export function quoted(text: string): Child {
  return ["“", element("bdi", text), "”"];
}

export function timeOf(ns: bigint): string {
  const date = new Date(Number(ns / 1_000_000n));
  return Number.isNaN(date.getTime())
    ? "an impossible time"
    : date.toISOString().replace(/T(.*)\..*/, " $1 UTC");
}
