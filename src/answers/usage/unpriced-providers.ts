import { limits } from "../../core/limits.ts";
import { unpricedProviderNotice } from "../../core/parsed-sentences.ts";
import { type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import { kindsOf, rateNamesOf } from "../../readers/prices/token-kinds.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

interface Unpriced {
  readonly model: string;
  readonly provider: string;
  kinds: number;
}

const noticesMax = 5;

/** Names the providers at which a model has no price, although it has one elsewhere. */
export class UnpricedProviders {
  readonly #pricer: Pricer;
  /** By `PROVIDER/MODEL`. */
  readonly #unpriced = new Map<string, Unpriced>();

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  get isCut(): boolean {
    return this.#unpriced.size === limits.usageNamesMax;
  }

  get notices(): string[] {
    return [...this.#unpriced.values()]
      .map(({ model, provider, kinds }) => unpricedProviderNotice(model, provider, rateNamesOf(kinds)))
      .sort()
      .slice(0, noticesMax);
  }

  add(step: StepRow): void {
    const { model, tokens, timeMs } = step;
    if (model === undefined || tokens?.provider === undefined) return;
    if (reportedCostOf(step) !== undefined || this.#pricer.tariffOf(step) !== undefined) return;
    if (this.#pricer.tariffOf({ model, tokens: undefined, timeMs }) === undefined) return;
    this.#add({ model, provider: tokens.provider, kinds: kindsOf(tokens) });
  }

  merge(other: UnpricedProviders): void {
    for (const unpriced of other.#unpriced.values()) this.#add({ ...unpriced });
  }

  #add(added: Unpriced): void {
    const name = `${added.provider}/${added.model}`;
    const known = this.#unpriced.get(name);
    if (known !== undefined) known.kinds |= added.kinds;
    else if (!this.isCut) this.#unpriced.set(name, added);
  }
}
