import { create } from "@bufbuild/protobuf";
import { type Spend, SpendSchema } from "../../gen/converge/ledger/v1/prices_pb.ts";
import { roundingLoss } from "../../core/rounding-loss.ts";
import { isStoppedCall } from "../stops.ts";
import { MissingRates } from "./missing-rates.ts";
import { isCall, type PricedStep, type Pricer, reportedCostOf, roundedCost } from "./pricer.ts";
import { costAt } from "./tariff.ts";
import { kindsOf, rateNamesOf } from "./token-kinds.ts";

/** Adds up the costs of steps, and counts the calls that are estimated or have no price. */
export class SpendSum {
  readonly #pricer: Pricer;
  #reported = 0;
  #estimated = 0;
  /** What the two sums have lost by rounding. With it they do not depend on the order of the calls. */
  #reportedLoss = 0;
  #estimatedLoss = 0;
  #calls = 0;
  #estimatedCalls = 0;
  #unpricedCalls = 0;
  #stoppedCalls = 0;
  #tokenlessCalls = 0;
  #callsInTotals = 0;
  /** Of the newest list that an estimate comes from. */
  #listDate = "";
  #neededKinds = 0;
  /** Most sums lack no rate, and a report has a sum for each user. */
  #missing: MissingRates | undefined;
  /** The tiers of calls without a tariff. */
  #neededTiers: MissingRates | undefined;

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  /** Undefined if no call has a price of its own: a call that another step's total includes was not free. */
  get total(): number | undefined {
    const hasPrice = this.#calls > this.#unpricedCalls + this.#callsInTotals;
    return hasPrice
      ? this.#reported + this.#reportedLoss + (this.#estimated + this.#estimatedLoss)
      : undefined;
  }

  /** As `CallUsage.neededRates`. */
  get neededRates(): string[] {
    return [...rateNamesOf(this.#neededKinds), ...(this.#neededTiers?.names ?? [])];
  }

  /** Takes any step, and ignores those that are no calls. */
  add(step: PricedStep): void {
    if (!isCall(step)) return;
    this.#calls += 1;
    if (step.isCostInTotal === true) this.#callsInTotals += 1;
    const reported = reportedCostOf(step);
    if (reported === undefined) this.#addEstimate(step);
    else this.#addCosts(reported, 0);
  }

  merge(other: SpendSum): void {
    this.#addCosts(other.#reported, other.#estimated);
    this.#reportedLoss += other.#reportedLoss;
    this.#estimatedLoss += other.#estimatedLoss;
    this.#calls += other.#calls;
    this.#estimatedCalls += other.#estimatedCalls;
    this.#unpricedCalls += other.#unpricedCalls;
    this.#stoppedCalls += other.#stoppedCalls;
    this.#tokenlessCalls += other.#tokenlessCalls;
    this.#callsInTotals += other.#callsInTotals;
    this.#neededKinds |= other.#neededKinds;
    if (other.#neededTiers !== undefined)
      (this.#neededTiers ??= new MissingRates()).merge(other.#neededTiers);
    if (other.#missing !== undefined) (this.#missing ??= new MissingRates()).merge(other.#missing);
    this.#useList(other.#listDate);
  }

  clear(): void {
    this.#reported = 0;
    this.#estimated = 0;
    this.#reportedLoss = 0;
    this.#estimatedLoss = 0;
    this.#calls = 0;
    this.#estimatedCalls = 0;
    this.#unpricedCalls = 0;
    this.#stoppedCalls = 0;
    this.#tokenlessCalls = 0;
    this.#callsInTotals = 0;
    this.#listDate = "";
    this.#neededKinds = 0;
    this.#missing = undefined;
    this.#neededTiers = undefined;
  }

  toSpend(): Spend {
    const { total } = this;
    return create(SpendSchema, {
      ...(total !== undefined && { total: roundedCost(total) }),
      estimated: roundedCost(this.#estimated + this.#estimatedLoss),
      calls: this.#calls,
      estimatedCalls: this.#estimatedCalls,
      unpricedCalls: this.#unpricedCalls,
      stoppedCalls: this.#stoppedCalls,
      ...(this.#tokenlessCalls > 0 && { tokenlessCalls: this.#tokenlessCalls }),
      listDate: this.#listDate,
      missingRates: this.#missing?.names ?? [],
    });
  }

  #addEstimate(step: PricedStep): void {
    const tariff = this.#pricer.tariffOf(step);
    const { tokens } = step;
    const cost = tariff && tokens && costAt(tariff, tokens);
    if (tokens !== undefined) this.#neededKinds |= kindsOf(tokens);
    if (tariff === undefined && tokens?.tier !== undefined)
      (this.#neededTiers ??= new MissingRates()).addTier(tokens.tier);
    if (tariff === undefined || tokens === undefined || cost === undefined) {
      this.#unpricedCalls += 1;
      if (isStoppedCall(step)) this.#stoppedCalls += 1;
      else if (tokens === undefined || tokens.input + tokens.output === 0) this.#tokenlessCalls += 1;
      return;
    }
    this.#addCosts(0, cost);
    this.#estimatedCalls += 1;
    const missing = this.#missing ?? new MissingRates();
    if (missing.add(tariff, tokens)) this.#missing = missing;
    this.#useList(tariff.listDate ?? "");
  }

  #addCosts(reported: number, estimated: number): void {
    this.#reportedLoss += roundingLoss(this.#reported, reported);
    this.#estimatedLoss += roundingLoss(this.#estimated, estimated);
    this.#reported += reported;
    this.#estimated += estimated;
  }

  #useList(date: string): void {
    if (date !== this.#listDate && date > this.#listDate) this.#listDate = date;
  }
}

export function spendOf(pricer: Pricer, steps: Iterable<PricedStep>): Spend {
  const sum = new SpendSum(pricer);
  for (const step of steps) sum.add(step);
  return sum.toSpend();
}
