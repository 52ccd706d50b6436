import { create } from "@bufbuild/protobuf";
import { type Spend, SpendSchema } from "../../gen/converge/ledger/v1/prices_pb.ts";
import { isCall, listDate, type PricedStep, type Pricer, reportedCostOf, roundedCost } from "./pricer.ts";
import { costAt } from "./tariff.ts";

/** Adds up the costs of steps, and counts the calls that are estimated or have no price. */
export class SpendSum {
  readonly #pricer: Pricer;
  #reported = 0;
  #estimated = 0;
  #calls = 0;
  #estimatedCalls = 0;
  #unpricedCalls = 0;
  #callsInTotals = 0;
  #usesList = false;

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  /** Undefined if no call has a price of its own: a call that another step's total includes was not free. */
  get total(): number | undefined {
    const hasPrice = this.#calls > this.#unpricedCalls + this.#callsInTotals;
    return hasPrice ? this.#reported + this.#estimated : undefined;
  }

  /** Takes any step, and ignores those that are no calls. */
  add(step: PricedStep): void {
    if (!isCall(step)) return;
    this.#calls += 1;
    if (step.isCostInTotal === true) this.#callsInTotals += 1;
    const reported = reportedCostOf(step);
    if (reported === undefined) this.#addEstimate(step);
    else this.#reported += reported;
  }

  merge(other: SpendSum): void {
    this.#reported += other.#reported;
    this.#estimated += other.#estimated;
    this.#calls += other.#calls;
    this.#estimatedCalls += other.#estimatedCalls;
    this.#unpricedCalls += other.#unpricedCalls;
    this.#callsInTotals += other.#callsInTotals;
    this.#usesList ||= other.#usesList;
  }

  toSpend(): Spend {
    const { total } = this;
    return create(SpendSchema, {
      ...(total !== undefined && { total: roundedCost(total) }),
      estimated: roundedCost(this.#estimated),
      calls: this.#calls,
      estimatedCalls: this.#estimatedCalls,
      unpricedCalls: this.#unpricedCalls,
      listDate: this.#usesList ? listDate : "",
    });
  }

  #addEstimate(step: PricedStep): void {
    const tariff = this.#pricer.tariffOf(step);
    const cost = tariff && step.tokens && costAt(tariff, step.tokens);
    if (tariff === undefined || cost === undefined) {
      this.#unpricedCalls += 1;
      return;
    }
    this.#estimated += cost;
    this.#estimatedCalls += 1;
    this.#usesList ||= !tariff.isOwn;
  }
}

export function spendOf(pricer: Pricer, steps: Iterable<PricedStep>): Spend {
  const sum = new SpendSum(pricer);
  for (const step of steps) sum.add(step);
  return sum.toSpend();
}
