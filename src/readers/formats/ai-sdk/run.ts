/**
 * The one reading of an assistant's `UIMessage`, saved or streamed. A run is the part of it that one request has written. Each step
 * of a run is a call of the model, and becomes a message. Approvals, and the results that waited for them, follow it.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { isWorthKeeping, type Message, type Notice, type Source } from "../../message.ts";
import { type Piece, type Stage, steeringType, stepStartType } from "./piece.ts";

export type Facts = Pick<
  Message,
  "tokens" | "cost" | "finish" | "costSinceNs" | "model" | "responseId" | "durationMs"
>;

export interface Step {
  readonly pieces: Piece[];
  facts: Facts;
  /** The entries that have added to it, besides the sources of its pieces. */
  readonly sources: Source[];
  /** Missing if that of its first entry. */
  timeNs?: bigint | undefined;
  /** True once it has more than the data that an application sends ahead of the model's answer. */
  hasBegun: boolean;
  /** A stop or a failure. */
  ending?: Notice | undefined;
}

/** What all messages of a run have. */
export type Marks = Pick<Message, "messageId" | "labels">;

export function newStep(): Step {
  return { pieces: [], facts: {}, sources: [], hasBegun: false };
}

/** Returns the step that the piece has become a part of. */
export function addPiece(steps: Step[], piece: Piece): Step {
  if (piece.type === stepStartType && steps.at(-1)?.hasBegun === true) steps.push(newStep());
  const step = lastStepOf(steps);
  step.pieces.push(piece);
  step.hasBegun ||= beginsStep(piece);
  return step;
}

export function beginsStep({ type, content }: Piece): boolean {
  if (type === stepStartType) return true;
  return type !== steeringType && content?.parts.some(({ kind }) => kind !== "data") === true;
}

export function lastStepOf(steps: Step[]): Step {
  const last = steps.at(-1) ?? newStep();
  if (steps.length === 0) steps.push(last);
  return last;
}

export function messagesOfRun(steps: readonly Step[], marks: Marks): Message[] {
  // Applications name the model once for a whole answer.
  let model = steps.find(({ facts }) => facts.model !== undefined)?.facts.model;
  const common = defined(marks);
  return steps.flatMap((step) => {
    model = step.facts.model ?? model;
    return messagesOfStep(step, model).map((message) => ({ ...common, ...message }));
  });
}

function messagesOfStep(step: Step, model: string | undefined): Message[] {
  const isSaid = ({ type, content }: Piece): boolean => content !== undefined && type !== steeringType;
  const firstSaid = step.pieces.findIndex(isSaid);
  const steering = (pieces: readonly Piece[]): Message[] =>
    pieces.flatMap(({ type, content, messageId }) =>
      type === steeringType && content ? { ...messageOf("user", [content]), ...defined({ messageId }) } : [],
    );
  const own = step.pieces.filter(isSaid);
  const stages = own.flatMap(({ content, request, result }) => [content, request ? undefined : result]);
  const answer = answerOf(
    step,
    stages.filter((stage) => stage !== undefined),
    model,
  );
  return [
    // These are about the calls of an earlier run.
    ...approvalMessagesOf(step.pieces.filter(({ content }) => content === undefined)),
    ...steering(step.pieces.slice(0, Math.max(firstSaid, 0))),
    ...(isWorthKeeping(answer) ? [answer] : []),
    ...approvalMessagesOf(own.filter(({ request }) => request !== undefined)),
    ...steering(step.pieces.slice(Math.max(firstSaid, 0))),
  ];
}

function answerOf(step: Step, stages: readonly Stage[], model: string | undefined): Message {
  const { facts, sources, timeNs, ending } = step;
  const { parts, ...place } = messageOf("assistant", stages, sources);
  // A model's name would make a call of a stop or a failure that came before any.
  const isCall = parts.length > 0 || facts.tokens !== undefined;
  return {
    ...place,
    parts: ending === undefined ? parts : [...parts, ending],
    ...defined({ ...facts, model: isCall ? model : facts.model, timeNs }),
  };
}

function approvalMessagesOf(pieces: readonly Piece[]): Message[] {
  const told = (role: string, name: "request" | "decision" | "result"): Message[] =>
    pieces.flatMap((piece) => (piece[name] === undefined ? [] : messageOf(role, [piece[name]])));
  return [...told("system", "request"), ...told("system", "decision"), ...told("tool", "result")];
}

function messageOf(role: string, stages: readonly Stage[], further: readonly Source[] = []): Message {
  const sources = [...further, ...stages.flatMap(({ source }) => source ?? [])];
  return { role, parts: stages.flatMap(({ parts }) => parts), ...placeOf(sources) };
}

/** A message has the time of its first entry, and the sequence of its last. */
export function placeOf(sources: readonly Source[]): Pick<Message, "sequence" | "alsoIn" | "timeNs"> {
  const sorted = [...new Set(sources)].sort((one, other) => Number(one.sequence - other.sequence));
  const [first, last] = [sorted[0], sorted.at(-1)];
  if (first === undefined || last === undefined) return {};
  const all = new Set(sorted.flatMap(({ sequence, alsoIn = [] }) => [...alsoIn, sequence]));
  all.delete(last.sequence);
  return { sequence: last.sequence, alsoIn: [...all], timeNs: first.timeNs };
}

/** The same entry without its payload, which is a view of a larger buffer. */
export function sourceOf({ sequence, alsoIn, timeNs }: Source): Source {
  return { sequence, alsoIn, timeNs };
}
