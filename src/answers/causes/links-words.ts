/**
 * Says in one line what a message, a tool call or a result holds.
 *
 * @module
 */

import { referenceText } from "../../core/causes.ts";
import { type Json, partOf } from "../../core/json-view.ts";
import { excerptOfPassages } from "../../indexes/search/documents/excerpt.ts";
import { PassageWriter } from "../../indexes/search/documents/passage-writer.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { recalledIn } from "./links-recall.ts";
import type { LinkNode } from "./link-node.ts";
import type { Part } from "../../readers/message.ts";

const partsMax = 8;

/** The parts share the length, so that a long text does not hide the call after it. */
export function wordsOfNode({ role, parts, causes }: LinkNode, lengthMax: number): string {
  const said = parts.filter(({ kind }) => kind !== "reasoning");
  const shown = (said.length > 0 ? said : parts).slice(0, partsMax);
  const calls = causes.flatMap((cause) => cause.parts).filter((part) => part.kind === "call");
  const room = Math.floor(lengthMax / shown.length);
  const words = shown.map((part) => {
    const name = part.kind === "result" ? calls.find(({ id }) => id === part.callId)?.name : undefined;
    const text = wordsOfPart(part, name, room);
    return partOf(text, 0, room).replaceAll(/\s+/g, " ").trim() + (text.length > room ? "…" : "");
  });
  return `${role === "state" ? "Saved with: " : ""}${words.join(" · ")}`.toWellFormed();
}

function wordsOfPart(part: Part, tool: string | undefined, room: number): string {
  if (part.kind === "call")
    return `Called ${part.name} (${wordsOfValue(part.arguments, room)})`.replace(/ \((?:\{\})?\)$/, "");
  if (part.kind === "file") return `File ${part.name ?? part.mediaType ?? ""}`;
  if (part.kind === "data") return `${part.label}: ${wordsOfValue(part.value, room)}`;
  if (part.kind !== "result") return part.text;
  const name = part.name ?? tool ?? "The tool";
  const recalled = recalledIn(part.value).map(referenceText);
  if (recalled.length > 0) return `${name} found ${recalled.join(", ")}`;
  const outcome = part.isError ? "failed:" : part.isRejected === true ? "was rejected:" : "returned";
  return `${name} ${outcome} ${wordsOfValue(part.value, room)}`;
}

function wordsOfValue(value: Json, room: number): string {
  const writer = new PassageWriter(undefined);
  writer.addJson(parseJson(value));
  // An id is often all that tells two calls apart.
  const passages = writer.passages.map((passage) => ({ ...passage, kind: "content" as const }));
  return excerptOfPassages(passages, undefined, room);
}
