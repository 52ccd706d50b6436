/**
 * A long output of a tool. Claude Code saves it in `SESSION/tool-results/`, and its transcript has only the beginning. The ledger
 * has it in entries of its own, somewhere after that line in the same context.
 *
 * @module
 */

import { asObject } from "../../../core/json-values.ts";

export const toolOutputKey = "tool-output";

/** The payload of an entry. The texts of a file's pieces, in order, are its contents. */
export interface OutputPiece {
  readonly toolUseId: string;
  /** The name in `tool-results/`. */
  readonly file: string;
  /** From 1. */
  readonly piece: number;
  readonly pieces: number;
  readonly text: string;
}

/** The idempotency key of a piece follows from the sequence of the line that names it, so an erased piece is never stored again. */
export function outputKey(lineSequence: bigint, piece: number): string {
  return `tool-output:${lineSequence}:${piece}`;
}

export function isOutputPiece(json: unknown): json is OutputPiece {
  const { toolUseId, file, piece, pieces, text } = asObject(json);
  return (
    [toolUseId, file, text].every((value) => typeof value === "string") &&
    [piece, pieces].every(Number.isInteger)
  );
}
