/**
 * In the usual chat that is stored and traced, the traced steps count in the place of all stored ones. The stored half's row then
 * has a copy of the traced one, so that a count neither looks it up nor pairs their steps. Each write of a half writes its twins too,
 * so the copy is never older than its original, and an erasure takes it away.
 *
 * @module
 */

import { completedSteps } from "../../readers/twins/copied-users.ts";
import { pairingOf } from "../../readers/rows/chat-pairing.ts";
import { copyOfStep } from "./packed-steps.ts";
import { copyOf } from "./row-body.ts";
import { relativeIdsOf, type Row } from "../../readers/rows/row.ts";

/** Longer chats are few, and are written often. */
const stepsMax = 500;

/** Returns the value of `Row.standIn`. */
export function standInOf(stored: Row, [traced]: readonly Row[]): Row | undefined {
  if (stored.source === "otel" || relativeIdsOf(stored).length !== 1 || traced?.source !== "otel")
    return undefined;
  if ([stored, traced].some(({ gap, steps }) => gap !== undefined || steps.length > stepsMax))
    return undefined;
  // An overlap names steps by their positions in the whole row.
  if ((stored.overlaps ?? traced.overlaps) !== undefined) return undefined;
  const { standIns, storedOrigins } = pairingOf(stored, new Map([[traced.id, traced]]));
  if (!stored.steps.every((step) => standIns.has(step))) return undefined;
  const completed = completedSteps([stored, traced], standIns);
  const steps = traced.steps
    .filter((step) => !standIns.has(step))
    .map((step) => ({
      ...copyOfStep(completed.get(step) ?? step),
      marks: [],
      origin: storedOrigins.get(step),
    }));
  return { ...copyOf(traced), listed: [], history: undefined, steps };
}
