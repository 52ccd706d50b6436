import { unpricedProviderNotice } from "../../core/parsed-sentences.ts";
import { type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

const noticesMax = 5;

/** Names the providers at which a model has no price, although it has one elsewhere. */
export class UnpricedProviders {
  readonly #pricer: Pricer;
  /** By `PROVIDER/MODEL`. */
  readonly #notices = new Map<string, string>();

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  get notices(): string[] {
    return [...this.#notices.values()].sort();
  }

  add(step: StepRow): void {
    const { model, tokens, timeMs } = step;
    if (model === undefined || tokens?.provider === undefined || this.#notices.size === noticesMax) return;
    if (reportedCostOf(step) !== undefined || this.#pricer.tariffOf(step) !== undefined) return;
    const name = `${tokens.provider}/${model}`;
    if (this.#notices.has(name) || this.#pricer.tariffOf({ model, tokens: undefined, timeMs }) === undefined)
      return;
    this.#notices.set(name, unpricedProviderNotice(model, tokens.provider));
  }
}
