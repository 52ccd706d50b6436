/**
 * How a call has ended that is both stored and traced. Either half may lack the reason, or the text.
 *
 * @module
 */

import { isFlagged, isMissingAnswer } from "../endings.ts";
import type { Step } from "../steps.ts";
import { hasText, type StepMarks } from "./step-marks.ts";

export type Ending = Pick<Step, "status" | "finish" | "error">;

export interface EndedStep extends Ending {
  readonly marks: StepMarks;
}

/** Returns the ending of the pair, or undefined if that is the ending of `counted`. */
export function joinedEnding(counted: EndedStep, copy: EndedStep): Ending | undefined {
  if (copy.finish === undefined && !isFlagged(counted.finish)) return undefined;
  const halves = [counted, copy];
  const withText = halves.find(hasText);
  const finishes = halves.map(({ finish }) =>
    withText !== undefined && finish === "empty" ? "stop" : finish,
  );
  const finish =
    finishes.find((each) => each === "refused") ??
    finishes.find((each) => isFlagged(each) && each !== "empty") ??
    finishes.find(isFlagged) ??
    finishes.find(Boolean);
  const failures = halves.filter(
    (half) =>
      half.status === "error" &&
      (isMissingAnswer(half) ? withText === undefined : half === counted || isFlagged(half.finish)),
  );
  const failure = failures.find((half) => half.finish === finish) ?? failures[0];
  const status = failure?.status ?? (counted.status === "error" ? "ok" : counted.status);
  const isSame = finish === counted.finish && failure?.error === counted.error;
  return isSame ? undefined : { finish, status, error: failure?.error };
}
