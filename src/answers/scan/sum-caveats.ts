/**
 * Notices that a sum of steps is partial or estimated. They have no figures, so those of a count's parts are equal.
 *
 * @module
 */

import { missingRatesNote } from "../../core/money.ts";
import { partialSumNotice } from "../../core/parsed-sentences.ts";
import { MissingRates } from "../../readers/prices/missing-rates.ts";
import { isCall, type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { isStoppedCall } from "../../readers/stops.ts";

interface Caveat {
  readonly text: string;
  readonly appliesTo: (step: StepRow) => boolean;
}

/** Senders choose the names of tiers. */
const noticesMax = 32;

export class SumCaveats {
  readonly notices: string[] = [];
  /** Those that no step has raised yet. */
  #open: readonly Caveat[];
  /** Set if a field has estimates. */
  readonly #pricer: Pricer | undefined;
  readonly #listDates = new Set<string | undefined>();
  readonly #missing = new MissingRates();

  /** `measured` are the fields of percentiles. */
  constructor(summed: readonly string[], measured: readonly string[], pricer: Pricer) {
    this.#pricer = [...summed, ...measured].includes("step.spend") ? pricer : undefined;
    this.#open = [...new Set(summed)].flatMap((field) => lackOf(field, pricer));
  }

  check(step: StepRow): void {
    for (const caveat of this.#open) if (caveat.appliesTo(step)) this.#raise(caveat);
    if (this.#pricer !== undefined) this.#checkEstimate(step, this.#pricer);
  }

  #checkEstimate(step: StepRow, pricer: Pricer): void {
    if (step.tokens === undefined || reportedCostOf(step) !== undefined) return;
    const tariff = pricer.tariffOf(step);
    if (tariff === undefined) return;
    const { listDate } = tariff;
    if (!this.#listDates.has(listDate)) {
      this.#listDates.add(listDate);
      const prices = listDate === undefined ? "your own prices" : `the price list of ${listDate}`;
      this.notices.push(`step.spend includes estimates from tokens, with ${prices}`);
    }
    if (!this.#missing.add(tariff, step.tokens)) return;
    for (const name of this.#missing.names) {
      const notice = `step.spend includes estimates with ${missingRatesNote([name])}: "converge-ledger usage" names the models`;
      if (!this.notices.includes(notice) && this.notices.length < noticesMax) this.notices.push(notice);
    }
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
  const stops = caveat("were stopped, and reported no tokens", isStoppedCall);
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
        (step) => !hasFailedWithoutTokens(step) && !isStoppedCall(step) && lacksPrice(step),
      ),
      caveat(
        "have failed without tokens, and so have no price",
        (step) => hasFailedWithoutTokens(step) && lacksPrice(step),
      ),
      stops,
    ];
  }
  if (field === "step.duration_ms") return caveat("report no duration", lacksDuration);
  return /^step\.\w+_tokens$/.test(field) ? [caveat("report no tokens", lacksTokens), stops] : [];
}

function hasFailedWithoutTokens({ status, tokens }: StepRow): boolean {
  return status === "error" && (tokens?.input ?? 0) + (tokens?.output ?? 0) === 0;
}

/** A failed call has usually used none. */
function lacksTokens(step: StepRow): boolean {
  return step.tokens === undefined && step.kind === "model" && step.status === "ok" && !isStoppedCall(step);
}

function lacksDuration({ kind, status, durationMs }: StepRow): boolean {
  const hasRun = kind !== "user" && kind !== "run" && (status === "ok" || status === "error");
  return hasRun && durationMs === undefined;
}
