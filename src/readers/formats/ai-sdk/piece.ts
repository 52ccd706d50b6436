/**
 * One part of a `UIMessage` as it is read. The part of a tool grows over several entries, so each stage has its own source.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { asWritten } from "../../../core/written-numbers.ts";
import { dataPart, type Part, type Source } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { approvalAnswer, approvalRequest } from "../approvals.ts";
import { hasSameContent } from "../history/alignment.ts";
import { bytesOf } from "../history/timeline.ts";
import { partsOf } from "../parts.ts";

export interface Stage {
  readonly parts: readonly Part[];
  /** Missing for a payload that is read by itself. */
  readonly source: Source | undefined;
}

export interface Piece {
  readonly type: string;
  /** Of a steering message. */
  readonly messageId?: string | undefined;
  /** Of a tool: its call. */
  content?: Stage | undefined;
  request?: Stage | undefined;
  decision?: Stage | undefined;
  result?: Stage | undefined;
  /** True if the result is the cause of a failure, of which the part itself has only the mask. */
  hasCause?: boolean;
}

export const stepStartType = "step-start";
/** A message of the user that has reached the model in the middle of its answer. */
export const steeringType = "steering-message";

const stageNames = ["content", "request", "decision", "result"] as const;

export function pieceOf(part: JsonObject, source?: Source): Piece {
  const type = firstText(part["type"]) ?? "";
  if (type === steeringType)
    return { type, messageId: firstText(part["id"]), content: stageOf(partsOf(part["parts"]), source) };
  if (type === "dynamic-tool" || (type.startsWith("tool-") && "state" in part))
    return toolPieceOf(type, part, source);
  if (type.startsWith("data-"))
    return { type, content: stageOf([dataPart(type, part["data"] ?? part)], source) };
  const block = type === "reasoning-file" ? { ...part, type: "file" } : part;
  return { type, content: stageOf(partsOf(block), source) };
}

export function stageOf(parts: readonly Part[], source: Source | undefined): Stage | undefined {
  return parts.length === 0 ? undefined : { parts, source };
}

/** Returns nothing while the person has not decided. */
export function decisionParts(approvalId: string, { approved, reason }: JsonObject): Part[] {
  if (typeof approved !== "boolean") return [];
  return [approvalAnswer(approvalId, approved), ...(reason ? [dataPart("reason", reason)] : [])];
}

export function toolNameOf({ content }: Piece): string | undefined {
  const [call] = content?.parts ?? [];
  return call?.kind === "call" ? call.name : undefined;
}

/** Gives the stages that an earlier version of the part had already their first source. */
export function keepSources(piece: Piece, earlier: Piece): void {
  const saidOf = ({ parts }: Stage): Parameters<typeof hasSameContent>[0] => ({
    message: { role: "", parts },
  });
  for (const name of stageNames) {
    const [stage, known] = [piece[name], earlier[name]];
    if (stage && known && hasSameContent(saidOf(known), saidOf(stage))) piece[name] = known;
  }
}

export function abridgePiece(piece: Piece, abridger: Abridger | undefined): void {
  for (const name of stageNames) {
    const stage = piece[name];
    if (stage && abridger) piece[name] = abridger.message({ role: "", ...stage });
  }
}

export function bytesOfPiece(piece: Piece): number {
  return bytesOf({ role: "", parts: stageNames.flatMap((name) => piece[name]?.parts ?? []) });
}

function toolPieceOf(type: string, part: JsonObject, source: Source | undefined): Piece {
  // The model has not made a call until its input is whole.
  if (part["state"] === "input-streaming") return { type };
  const input = part["input"] ?? part["rawInput"];
  const [call, ...result] = partsOf({ ...asWritten(part), input, approval: undefined });
  const piece: Piece = {
    type,
    content: stageOf(call ? [call] : [], source),
    result: stageOf(result, source),
  };
  const approval = asObject(part["approval"]);
  const approvalId = firstText(approval["id"]);
  if (approvalId === undefined) return piece;
  piece.request = stageOf(
    [approvalRequest(approvalId, toolNameOf(piece), firstText(part["toolCallId"]))],
    source,
  );
  piece.decision = stageOf(decisionParts(approvalId, approval), source);
  return piece;
}
