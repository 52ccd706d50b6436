/**
 * The cost of a step: the reported one, else an estimate from its tokens. Estimates are made for each question, and never stored.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { StepRow } from "../rows/step-rows.ts";
import { costAt, type Tariff, tariffAt } from "./tariff.ts";
import type { RecordedPrices } from "./own-price.ts";

export type PricedStep = Pick<
  StepRow,
  "kind" | "model" | "tokens" | "cost" | "isCostInTotal" | "isStopped" | "timeMs"
>;

/** Takes a model's name in lower case. The first tariff that applies at a time is the one in force. */
export type TariffFinder = (
  model: string,
  provider: string | undefined,
  tier: string | undefined,
) => readonly Tariff[];

export interface PriceSource {
  /** Returns the same object while the prices stay the same. */
  load(): Promise<Pricer>;
}

const keptModelsMax = 4096;

export class Pricer {
  /** Changes with each change of an own price or the list, and is equal on all servers of a ledger. */
  readonly version: number;
  /** The prices from which another thread makes an equal pricer; undefined if this one estimates nothing. */
  readonly own: RecordedPrices | undefined;
  readonly #find: TariffFinder;
  /** By provider and tier, then by model. */
  readonly #kept = new Map<string | undefined, Map<string, readonly Tariff[]>>();
  #keptCount = 0;

  constructor(find: TariffFinder, version = 0, own?: RecordedPrices) {
    this.own = own;
    this.version = version;
    this.#find = find;
  }

  /** Returns US dollars; undefined if the step has no price. */
  costOf(step: PricedStep): number | undefined {
    const reported = reportedCostOf(step);
    if (reported !== undefined || step.tokens === undefined) return reported;
    const tariff = this.tariffOf(step);
    return tariff && costAt(tariff, step.tokens);
  }

  tariffOf({ model, tokens, timeMs }: Pick<PricedStep, "model" | "tokens" | "timeMs">): Tariff | undefined {
    if (model === undefined || model.length > limits.pricedModelLengthMax) return undefined;
    const provider = tokens?.provider;
    const tier = tokens?.tier;
    const tariffs =
      this.#kept.get(termsOf(provider, tier))?.get(model) ?? this.#lookUp(model, provider, tier);
    return tariffAt(tariffs, timeMs);
  }

  #lookUp(model: string, provider: string | undefined, tier: string | undefined): readonly Tariff[] {
    if (this.#keptCount === keptModelsMax) {
      this.#kept.clear();
      this.#keptCount = 0;
    }
    // A name may be a slice that keeps its whole payload in memory.
    const copy = JSON.parse(JSON.stringify({ model, provider, tier })) as {
      model: string;
      provider?: string;
      tier?: string;
    };
    const tariffs = this.#find(copy.model.trim().toLowerCase(), copy.provider, copy.tier);
    this.#kept.getOrInsert(termsOf(copy.provider, copy.tier), new Map()).set(copy.model, tariffs);
    this.#keptCount += 1;
    return tariffs;
  }
}

function termsOf(provider: string | undefined, tier: string | undefined): string | undefined {
  return tier === undefined ? provider : `${provider ?? ""} ${tier}`;
}

/** A call whose cost is a part of another step's adds nothing to it. */
export function reportedCostOf({ cost, isCostInTotal }: PricedStep): number | undefined {
  return cost ?? (isCostInTotal === true ? 0 : undefined);
}

/** Tells if a step is expected to have a price. */
export function isCall({
  kind,
  tokens,
  cost,
}: Pick<PricedStep, "kind"> & Partial<Pick<PricedStep, "tokens" | "cost">>): boolean {
  return kind === "model" || tokens !== undefined || cost !== undefined;
}

/** Removes the noise of binary fractions. */
export function roundedCost(dollars: number): number {
  return Math.round(dollars * 1e12) / 1e12;
}

/** Knows only reported costs. */
export const withoutEstimates = new Pricer(() => []);

/** Takes the place of the operator's prices while they cannot be read. It knows only reported costs. */
export const unreadPrices = new Pricer(() => []);

/** For readers that show no costs. */
export const noPrices: PriceSource = { load: () => Promise.resolve(withoutEstimates) };
