/**
 * The words that stand for a text or a value which a reading lacks.
 *
 * @module
 */

import { sameBytes } from "../../../../core/same-bytes.ts";
import { jsonOf, type Message, type Part } from "../../../message.ts";
import { notRead, notRecorded } from "../turns/wording.ts";

type StandIn = typeof notRecorded | typeof notRead;

const values = { [notRecorded]: jsonOf(notRecorded), [notRead]: jsonOf(notRead) };

export function hasStandIn(part: Part, standIn: StandIn): boolean {
  if (part.kind === "result") return sameBytes(part.value, values[standIn]);
  if (part.kind === "call") return sameBytes(part.arguments, values[standIn]);
  return "text" in part && part.text === standIn;
}

export function withStandIn<Said extends Message>(message: Said, before: StandIn, after: StandIn): Said {
  if (!message.parts.some((part) => hasStandIn(part, before))) return message;
  const changed = (part: Part): Part => {
    if (!hasStandIn(part, before)) return part;
    if (part.kind === "result") return { ...part, value: values[after] };
    if (part.kind === "call") return { ...part, arguments: values[after] };
    return "text" in part ? { ...part, text: after } : part;
  };
  return { ...message, parts: message.parts.map(changed) };
}
