/**
 * Divides the steps of chats into turns, and measures the time from a person's message to the end of the last model call of its turn.
 *
 * @module
 */

import { areSameLabels, type Labels } from "../../core/labels.ts";
import type { Row } from "../../readers/rows/row.ts";
import { frameworkFormatOf } from "../../readers/formats/formats.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { isEmbedding } from "../../readers/summary.ts";

/** It is valid only during the call that gets it. */
export interface Turn {
  readonly labels: Labels | undefined;
  readonly beganMs: number;
  /** Of its first failure that is not routine. */
  readonly failedMs: number | undefined;
  readonly timeToAnswerMs: number | undefined;
}

type TurnStep = Pick<StepRow, "kind" | "status" | "isRoutine" | "tokens" | "timeMs" | "durationMs">;

interface DeferredStep extends TurnStep {
  readonly labels: Labels | undefined;
  readonly isCopy: boolean;
}

/** `counted`: a fork or another telling has the same message, and the turn counts there. `none`: the period has no message of it. */
type Question = "own" | "counted" | "none";

/** Tells if a step shows that something was said. An embedding is a model call without output. */
export function isTalk({ kind, tokens }: TurnStep): boolean {
  return kind !== "model" || (tokens?.output ?? 0) > 0;
}

export class TurnFollower {
  readonly #onTurn: (turn: Turn) => void;
  readonly #turn: { -readonly [Name in keyof Turn]: Turn[Name] } = {
    labels: undefined,
    beganMs: 0,
    failedMs: undefined,
    timeToAnswerMs: undefined,
  };
  /** Undefined between turns. */
  #question: Question | undefined;
  #isEmbedding = false;
  #datesAnswers = false;
  /** True for a chat whose steps come from several halves, one after the other. */
  #isUnordered = false;
  /** The steps that are followed at the chat's end, by user: the turns of several may overlap. */
  readonly #deferred = new Map<string | undefined, DeferredStep[]>();
  #answeredMs: number | undefined;

  constructor(onTurn: (turn: Turn) => void) {
    this.#onTurn = onTurn;
  }

  beginChat({ source, twins, standIn }: Row): void {
    this.#datesAnswers = source !== undefined && frameworkFormatOf(source)?.datesAnswers === true;
    this.#isUnordered = twins.length > 0 && standIn === undefined;
  }

  /** Of the steps that count elsewhere, it takes only a person's messages. */
  add(step: StepRow, labels: Labels | undefined, isCopy: boolean): void {
    if (!this.#isUnordered && step.user === undefined) return this.#follow(step, labels, isCopy);
    const { kind, status, isRoutine, timeMs, durationMs, user } = step;
    const tokens = step.tokens && { input: step.tokens.input, output: step.tokens.output };
    this.#deferred
      .getOrInsertComputed(user, () => [])
      .push({ kind, status, isRoutine, tokens, timeMs, durationMs, labels, isCopy });
  }

  endChat(): void {
    this.#endTurn();
    if (this.#deferred.size === 0) return;
    for (const steps of this.#deferred.values()) {
      if (this.#isUnordered) steps.sort((a, b) => a.timeMs - b.timeMs);
      for (const step of steps) this.#follow(step, step.labels, step.isCopy);
      this.#endTurn();
    }
    this.#deferred.clear();
  }

  #follow(step: TurnStep, labels: Labels | undefined, isCopy: boolean): void {
    const { kind, status, timeMs } = step;
    const turn = this.#turn;
    // A turn has one set of labels, so they divide the runs of an agent that no person asks.
    const isRelabelled = labels !== turn.labels && !areSameLabels(labels, turn.labels);
    if (kind === "user") {
      // A greeting, or the end of a turn from before the period, is no further turn.
      if (this.#question === "none" && !isRelabelled && turn.failedMs === undefined)
        this.#question = undefined;
      return this.#beginTurn(isCopy ? "counted" : "own", labels, timeMs);
    }
    if (this.#question === undefined || isRelabelled) this.#beginTurn("none", labels, timeMs);
    if (status === "error" && !step.isRoutine) turn.failedMs ??= timeMs;
    this.#isEmbedding &&= isEmbedding(step);
    if (kind === "model") {
      // Any other call may have the time of an import, or of its own beginning.
      const isDated = this.#datesAnswers || step.durationMs !== undefined;
      this.#answeredMs = status === "ok" && isDated ? timeMs : undefined;
    } else if (status === "pending" || status === "error") {
      // The turn waits or has broken off, unless a model speaks again.
      this.#answeredMs = undefined;
    }
  }

  #beginTurn(question: Question, labels: Labels | undefined, timeMs: number): void {
    this.#endTurn();
    const turn = this.#turn;
    turn.labels = labels;
    turn.beganMs = timeMs;
    turn.failedMs = undefined;
    this.#question = question;
    this.#isEmbedding = question === "none";
    this.#answeredMs = undefined;
  }

  #endTurn(): void {
    const question = this.#question;
    const turn = this.#turn;
    if (question === undefined) return;
    this.#question = undefined;
    if (turn.failedMs === undefined && (question === "counted" || this.#isEmbedding)) return;
    const waitedMs = question === "own" ? (this.#answeredMs ?? turn.beganMs) - turn.beganMs : 0;
    turn.timeToAnswerMs = waitedMs > 0 ? waitedMs : undefined;
    this.#onTurn(turn);
  }
}
