/**
 * Notices that a sum of steps is partial or estimated. They have no figures, so those of a count's parts are equal.
 *
 * @module
 */

import { partialSumNotice } from "../../core/parsed-sentences.ts";
import { isCall, listDate, type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

interface Caveat {
  readonly text: string;
  readonly appliesTo: (step: StepRow) => boolean;
}

export class SumCaveats {
  readonly notices: string[] = [];
  /** Those that no step has raised yet. */
  #open: readonly Caveat[];

  /** `measured` are the fields of percentiles. */
  constructor(summed: readonly string[], measured: readonly string[], pricer: Pricer) {
    const hasEstimates = [...summed, ...measured].includes("step.spend");
    this.#open = [...new Set(summed)]
      .flatMap((field) => lackOf(field, pricer))
      .concat(hasEstimates ? estimateCaveats(pricer) : []);
  }

  check(step: StepRow): void {
    for (const caveat of this.#open) if (caveat.appliesTo(step)) this.#raise(caveat);
  }

  #raise(caveat: Caveat): void {
    this.notices.push(caveat.text);
    this.#open = this.#open.filter((other) => other !== caveat);
  }
}

function lackOf(field: string, pricer: Pricer): Caveat | Caveat[] {
  const caveat = (cause: string, appliesTo: Caveat["appliesTo"]): Caveat => ({
    text: partialSumNotice(field, cause),
    appliesTo,
  });
  if (field === "step.cost")
    return caveat(
      "report no cost: step.spend includes estimates from their tokens",
      (step) => isCall(step) && reportedCostOf(step) === undefined,
    );
  if (field === "step.spend") {
    const lacksPrice = (step: StepRow): boolean => isCall(step) && pricer.costOf(step) === undefined;
    return [
      caveat(
        'have no price: "converge-ledger usage" counts them, and "converge-ledger prices set" gives a model one',
        (step) => !hasFailedWithoutTokens(step) && lacksPrice(step),
      ),
      caveat(
        "have failed without tokens, and so have no price",
        (step) => hasFailedWithoutTokens(step) && lacksPrice(step),
      ),
    ];
  }
  if (field === "step.duration_ms") return caveat("report no duration", lacksDuration);
  return /^step\.\w+_tokens$/.test(field) ? caveat("report no tokens", lacksTokens) : [];
}

function hasFailedWithoutTokens({ status, tokens }: StepRow): boolean {
  return status === "error" && (tokens?.input ?? 0) + (tokens?.output ?? 0) === 0;
}

/** A failed call has usually used none. */
function lacksTokens({ kind, status, tokens }: StepRow): boolean {
  return tokens === undefined && kind === "model" && status === "ok";
}

function lacksDuration({ kind, status, durationMs }: StepRow): boolean {
  const hasRun = kind !== "user" && kind !== "run" && (status === "ok" || status === "error");
  return hasRun && durationMs === undefined;
}

function estimateCaveats(pricer: Pricer): Caveat[] {
  return [false, true].map((isOwn) => ({
    text: `step.spend includes estimates from tokens, with ${isOwn ? "your own prices" : `the price list of ${listDate}`}`,
    appliesTo: (step) =>
      step.tokens !== undefined &&
      reportedCostOf(step) === undefined &&
      pricer.tariffOf(step)?.isOwn === isOwn,
  }));
}
