/**
 * The words for a missing price that the usage report and its readers share.
 *
 * @module
 */

import { flagOf, furtherRates, rateText, tierMark } from "./price-rates.ts";

/** Stored text gets into a command only if no shell reads anything into it. */
const plainWord = /^\w[\w./:@+-]{0,199}$/;

export function shortModelName(model: string): string {
  return model.slice(0, 200).toWellFormed();
}

/** `neededRates` is as in the message `CallUsage`. */
export function priceRemedy(model: string, neededRates: readonly string[] = []): string {
  const command = [
    "converge-ledger prices set",
    plainWord.test(model) ? model : "MODEL",
    ...rateFlags(neededRates),
  ];
  return `set one, in ${rateUnits(neededRates)}: ${command.join(" ")}`;
}

export function rateUnits(neededRates: readonly string[]): string {
  return `dollars per million tokens${neededRates.includes("web_search") ? " or thousand searches" : ""}`;
}

/** Returns the flags of `prices set`, each followed by `N`. */
export function rateFlags(neededRates: readonly string[]): string[] {
  const further = furtherRates.map(({ name }) => name).filter((name) => neededRates.includes(name));
  return ["input", "output", ...further].flatMap((name) => [flagOf(name), "N"]);
}

/** The fields of the message `CallUsage`. */
interface ModelUsage {
  readonly name: string;
  readonly spend?: { readonly missingRates: readonly string[] } | undefined;
  readonly neededRates: readonly string[];
}

/** Returns each price that would supply a rate which a model lacks: its own, and one for each tier. */
export function missingPrices({
  name: model,
  spend,
  neededRates,
}: ModelUsage): { name: string; lack: string }[] {
  const missingRates = spend?.missingRates ?? [];
  const tiers = [...new Set([...missingRates, ...neededRates])].filter((name) => name.startsWith(tierMark));
  if (model === "") return [];
  const units = missingRates.filter((name) => !tiers.includes(name));
  return [
    ...(units.length === 0 ? [] : [{ name: model, lack: units.map(rateText).join(", ") }]),
    ...tiers.map((tier) => ({ name: model + tier, lack: rateText(tier) })),
  ];
}
