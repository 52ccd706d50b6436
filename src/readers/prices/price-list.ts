/**
 * The price lists of genai-prices: the built-in one, and one that the operator has loaded. The built-in one is large, so import this
 * module only on demand.
 *
 * @module
 */

import builtInText from "./list/built-in.txt" with { type: "text" };
import { builtInDate } from "./list/built-in-version.ts";
import type { ListedProvider } from "./list/list-data.ts";
import { expectedRatesOf, tariffsOf } from "./list/listed-tariffs.ts";
import { isSuperseded, type LoadedList, unpackedList } from "./list/loaded-list.ts";
import { ModelFinder } from "./list/model-finder.ts";
import type { Tariff } from "./tariff.ts";

export interface PriceList {
  readonly date: string;
  readonly finder: ModelFinder;
}

export const builtInProviders = JSON.parse(builtInText) as readonly ListedProvider[];
const builtIn: PriceList = { date: builtInDate, finder: new ModelFinder(builtInProviders) };

/** Returns the newer list first. The other one prices the models that it lacks. */
export function listsWith(loaded: LoadedList | undefined): PriceList[] {
  if (loaded === undefined) return [builtIn];
  const list = { date: loaded.date, finder: new ModelFinder(unpackedList(loaded)) };
  return isSuperseded(loaded) ? [builtIn, list] : [list, builtIn];
}

/** Takes a name in lower case. The first tariff that applies at a time is the one in force. */
export function listedTariffs(
  model: string,
  provider: string | undefined,
  tier?: string,
  lists: readonly PriceList[] = [builtIn],
): Tariff[] {
  for (const { date, finder } of lists) {
    const found = finder.find(model, provider);
    if (found === undefined) continue;
    const known = finder === builtIn.finder ? found : builtIn.finder.find(model, provider);
    return tariffsOf(found, tier, date, expectedRatesOf(known));
  }
  return [];
}
