/**
 * The stored form of a row's overlaps, and of the marks of its history.
 *
 * @module
 */

import type { HistoryMarks } from "../../readers/overlaps/history-marks.ts";
import type { Addition, Overlap } from "../../readers/overlaps/overlap.ts";
import { copyOfStep, packSteps, unpackSteps } from "./packed-steps.ts";
import type { Packer, Unpacker } from "./packing.ts";

/** Rows up to revision 7 may have the bit 8. */
const bits = { isSameCall: 1, isWhole: 2, hasOwnUser: 4, hasAdditions: 16 } as const;

/** `rowId` is the id of the row that has them. */
export function packOverlaps(packer: Packer, overlaps: readonly Overlap[], rowId: string): void {
  packer.varint(overlaps.length);
  for (const overlap of overlaps) {
    const { id, contexts, copies, additions } = overlap;
    packer.varint(
      (overlap.isSameCall ? bits.isSameCall : 0) |
        (overlap.isWhole ? bits.isWhole : 0) |
        (overlap.hasOwnUser ? bits.hasOwnUser : 0) |
        (additions.length > 0 ? bits.hasAdditions : 0),
    );
    packer.ids([id, ...contexts], rowId);
    packer.number(overlap.distanceMs);
    packer.varint(copies.length);
    for (const position of copies) packer.varint(position);
    if (additions.length === 0) continue;
    const steps = additions.map(({ copy }) => copy);
    packSteps(packer, steps, contexts);
    for (const { position, isAttempt } of additions) packer.varint(2 * position + Number(isAttempt === true));
  }
}

export function unpackOverlaps(unpacker: Unpacker, rowId: string): Overlap[] {
  const overlaps: Overlap[] = [];
  for (let left = unpacker.varint(); left > 0; left -= 1) {
    const flags = unpacker.varint();
    const contexts = unpacker.ids(rowId);
    const id = contexts.shift() ?? "";
    const distanceMs = unpacker.number();
    const copies: number[] = [];
    for (let count = unpacker.varint(); count > 0; count -= 1) copies.push(unpacker.varint());
    overlaps.push({
      id,
      contexts,
      copies,
      additions: flags & bits.hasAdditions ? unpackAdditions(unpacker, contexts) : [],
      isSameCall: (flags & bits.isSameCall) !== 0,
      isWhole: (flags & bits.isWhole) !== 0,
      hasOwnUser: (flags & bits.hasOwnUser) !== 0,
      distanceMs,
    });
  }
  return overlaps;
}

function unpackAdditions(unpacker: Unpacker, contexts: readonly string[]): Addition[] {
  const steps = unpackSteps(unpacker, { contextAt: (index) => contexts[index] ?? "", marksAt: () => [] });
  return steps.map((step) => {
    const place = unpacker.varint();
    return { position: place >> 1, copy: copyOfStep(step), ...(place % 2 === 1 && { isAttempt: true }) };
  });
}

export function packHistory(packer: Packer, { lastAnswer, repeated }: HistoryMarks): void {
  packer.varint(2 * repeated.length + Number(lastAnswer !== undefined));
  if (lastAnswer !== undefined) packer.fixed(lastAnswer, 4);
  for (const { mark, stepCount } of repeated) {
    packer.fixed(mark, 4);
    packer.varint(stepCount);
  }
}

export function unpackHistory(unpacker: Unpacker): HistoryMarks {
  const head = unpacker.varint();
  return {
    lastAnswer: head & 1 ? unpacker.int32() >>> 0 : undefined,
    repeated: Array.from({ length: head >> 1 }, () => ({
      mark: unpacker.int32() >>> 0,
      stepCount: unpacker.varint(),
    })),
  };
}
