import { unsigned } from "../../readers/summary.ts";
import type { Spend } from "../../gen/converge/ledger/v1/prices_pb.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { SpendSum } from "../../readers/prices/spend-sum.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

/** The cost and tokens of some calls. */
export class Consumption {
  readonly #spend: SpendSum;
  #input = 0;
  #output = 0;
  #hasTokens = false;

  constructor(pricer: Pricer) {
    this.#spend = new SpendSum(pricer);
  }

  /** False if no call tells its cost or tokens. */
  get isKnown(): boolean {
    return this.#hasTokens || this.#spend.total !== undefined;
  }

  /** Orders by cost. Those without one come below, in the order of their tokens. */
  get weight(): number {
    return this.#spend.total || -1 / (1 + Math.max(0, this.#input + this.#output));
  }

  get neededRates(): string[] {
    return this.#spend.neededRates;
  }

  /** Becomes the consumption of one call. Several sums can then merge it, which takes less time than pricing the call for each. */
  setTo(call: StepRow): this {
    const { tokens } = call;
    this.#spend.clear();
    this.#spend.add(call);
    this.#input = tokens?.input ?? 0;
    this.#output = tokens?.output ?? 0;
    this.#hasTokens = tokens !== undefined;
    return this;
  }

  merge(other: Consumption): void {
    this.#spend.merge(other.#spend);
    this.#input += other.#input;
    this.#output += other.#output;
    this.#hasTokens ||= other.#hasTokens;
  }

  fields(): { spend: Spend; tokens?: bigint } {
    const spend = this.#spend.toSpend();
    return this.#hasTokens ? { spend, tokens: unsigned(this.#input + this.#output) } : { spend };
  }

  splitFields(): { spend: Spend; inputTokens?: bigint; outputTokens?: bigint } {
    const spend = this.#spend.toSpend();
    return this.#hasTokens
      ? { spend, inputTokens: unsigned(this.#input), outputTokens: unsigned(this.#output) }
      : { spend };
  }
}
