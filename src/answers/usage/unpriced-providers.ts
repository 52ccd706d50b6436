import { unpricedProviderNotice } from "../../core/parsed-sentences.ts";
import { type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import { kindsOf, rateNamesOf } from "../../readers/prices/token-kinds.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

const noticesMax = 5;

/** Names the providers at which a model has no price, although it has one elsewhere. */
export class UnpricedProviders {
  readonly #pricer: Pricer;
  /** By `PROVIDER/MODEL`. */
  readonly #unpriced = new Map<
    string,
    { readonly model: string; readonly provider: string; kinds: number }
  >();

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  get notices(): string[] {
    return Array.from(this.#unpriced.values(), ({ model, provider, kinds }) =>
      unpricedProviderNotice(model, provider, rateNamesOf(kinds)),
    ).sort();
  }

  add(step: StepRow): void {
    const { model, tokens, timeMs } = step;
    if (model === undefined || tokens?.provider === undefined) return;
    if (reportedCostOf(step) !== undefined || this.#pricer.tariffOf(step) !== undefined) return;
    const name = `${tokens.provider}/${model}`;
    const known = this.#unpriced.get(name);
    if (known !== undefined) known.kinds |= kindsOf(tokens);
    else if (
      this.#unpriced.size < noticesMax &&
      this.#pricer.tariffOf({ model, tokens: undefined, timeMs }) !== undefined
    )
      this.#unpriced.set(name, { model, provider: tokens.provider, kinds: kindsOf(tokens) });
  }
}
