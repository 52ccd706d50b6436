/**
 * The hashes that are equal for a stored step and its traced copy. The catalog stores them.
 *
 * @module
 */

import { stopped } from "../formats/ai-sdk/facts.ts";
import { hashOfData } from "../formats/otel/plain-data.ts";
import { isStandIn } from "../formats/otel/turns/wording.ts";
import type { Step } from "../steps.ts";
import { endsOf } from "../text-ends.ts";

/** Three unsigned numbers of 32 bits, at the positions of `markAt`. The lowest bit is that of `isDistinctive`. */
export type StepMarks = readonly (number | undefined)[];

type CharacterClass = "digit" | "small" | "capital";

export const markAt = { responseId: 0, callId: 1, text: 2 } as const;

/** A framework stores the failure of a model as that of its run, and in other words. So all failures have one mark. */
export const failureMark = 0;

/** Greetings and words of consent are shorter. */
const distinctiveTextLengthMin = 12;

/** By the parts of the message. A kept reader gives the same parts whenever its conversation has grown. */
const knownMarks = new WeakMap<object, Pick<Step, "kind" | "id"> & { readonly marks: StepMarks }>();

export function marksOf(step: Step): StepMarks {
  const { kind, id, error, message, continuation } = step;
  if (kind === "tool" || error !== undefined || continuation !== undefined) return newMarksOf(step);
  const known = knownMarks.get(message.parts);
  if (known?.kind === kind && known.id === id) return known.marks;
  const marks = newMarksOf(step);
  knownMarks.set(message.parts, { kind, id, marks });
  return marks;
}

function newMarksOf({ kind, id, error, message, continuation = [] }: Step): StepMarks {
  if (kind === "tool") return [undefined, idMarkOf(kind, id), undefined];
  const parts = [message, ...continuation].flatMap((piece) => piece.parts);
  // The traces know a stopped answer only from the next history, which has as much of it as the page had got.
  const isStopped = parts.some((part) => part.kind === "notice" && part.text === stopped.text);
  const text = isStopped ? "" : parts.map((part) => (part.kind === "text" ? part.text : "")).join("");
  return [
    idMarkOf(kind, id),
    idMarkOf(kind, parts.find((part) => part.kind === "call")?.id),
    error === undefined ? textMarkOf(kind, text.trim()) : failureMark,
  ];
}

export function hasText({ marks }: { readonly marks: StepMarks }): boolean {
  return (marks[markAt.text] ?? failureMark) !== failureMark;
}

/** False for the mark of a text like `hi` or of an id like `call_1`, which many chats have. */
export function isDistinctive(mark: number): boolean {
  return mark % 2 === 1;
}

/** Tells a drawn id from a counter, a name or a placeholder: it changes often between digits, small letters and capitals. */
export function looksRandom(id: string): boolean {
  if (id.length < 8) return false;
  let changes = 0;
  let before: CharacterClass | undefined;
  let runLength = 0;
  for (let at = 0; at < Math.min(id.length, 256) && changes < 4; at += 1) {
    const now = classOf(id.charAt(at));
    const isCapitalised = before === "capital" && runLength === 1 && now === "small";
    if (now !== before && now !== undefined && before !== undefined && !isCapitalised) changes += 1;
    runLength = now === before ? runLength + 1 : 1;
    before = now;
  }
  return changes >= 4;
}

function classOf(character: string): CharacterClass | undefined {
  if (character >= "a" && character <= "z") return "small";
  if (character >= "A" && character <= "Z") return "capital";
  return character >= "0" && character <= "9" ? "digit" : undefined;
}

export function idMarkOf(kind: Step["kind"], id = ""): number | undefined {
  return id === "" ? undefined : markOf(kind, id, looksRandom(id));
}

function textMarkOf(kind: Step["kind"], text: string): number | undefined {
  if (text === "" || isStandIn(text)) return undefined;
  return markOf(kind, text, text.length >= distinctiveTextLengthMin);
}

/** The reading of a large conversation has only the ends of a long text. */
function markOf(kind: Step["kind"], value: string, isRare: boolean): number {
  return ((hashOfData([kind, endsOf(value)]) & ~1) | Number(isRare)) >>> 0;
}
