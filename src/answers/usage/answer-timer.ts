/**
 * Measures the time from a person's message to the end of the last model call of its turn.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";
import { frameworkFormatOf } from "../../readers/formats/formats.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import type { DurationSet } from "./durations.ts";

type TurnStep = Pick<StepRow, "kind" | "status" | "timeMs" | "durationMs">;

export class AnswerTimer {
  readonly #durations: DurationSet;
  #datesAnswers = false;
  /** True for a chat whose steps come from several halves, one after the other. */
  #isUnordered = false;
  /** The steps that are followed at the chat's end, by user: the turns of several may overlap. */
  readonly #deferred = new Map<string | undefined, TurnStep[]>();
  #askedMs: number | undefined;
  #answeredMs: number | undefined;

  constructor(durations: DurationSet) {
    this.#durations = durations;
  }

  beginChat({ source, twins, standIn }: Row): void {
    this.#datesAnswers = source !== undefined && frameworkFormatOf(source)?.datesAnswers === true;
    this.#isUnordered = twins.length > 0 && standIn === undefined;
  }

  add(step: TurnStep & Pick<StepRow, "user">): void {
    if (!this.#isUnordered && step.user === undefined) return this.#follow(step);
    const { kind, status, timeMs, durationMs, user } = step;
    this.#deferred.getOrInsertComputed(user, () => []).push({ kind, status, timeMs, durationMs });
  }

  endChat(): void {
    this.#endTurn();
    if (this.#deferred.size === 0) return;
    for (const steps of this.#deferred.values()) {
      if (this.#isUnordered) steps.sort((a, b) => a.timeMs - b.timeMs);
      for (const step of steps) this.#follow(step);
      this.#endTurn();
    }
    this.#deferred.clear();
  }

  #follow({ kind, status, timeMs, durationMs }: TurnStep): void {
    if (kind === "user") {
      this.#endTurn();
      this.#askedMs = timeMs;
    } else if (kind === "model") {
      // Any other call may have the time of an import, or of its own beginning.
      const isDated = this.#datesAnswers || durationMs !== undefined;
      this.#answeredMs = status === "ok" && isDated ? timeMs : undefined;
    } else if (status === "pending" || status === "error") {
      // The turn waits or has broken off, unless a model speaks again.
      this.#answeredMs = undefined;
    }
  }

  #endTurn(): void {
    const askedMs = this.#askedMs;
    const answeredMs = this.#answeredMs;
    if (askedMs !== undefined && answeredMs !== undefined && answeredMs > askedMs)
      this.#durations.add(answeredMs - askedMs);
    this.#askedMs = undefined;
    this.#answeredMs = undefined;
  }
}
