import { ownPricesOf, ownTariffOf, type RecordedPrices } from "./own-price.ts";
import { Pricer, type TariffFinder } from "./pricer.ts";

let last: Pricer | undefined;

/** Returns the pricer of the operator's prices and the built-in list. It is the same as last time for equal prices. */
export async function pricerOf(own: RecordedPrices): Promise<Pricer> {
  const { listedTariffs, makerOf } = await import("./price-list.ts");
  const find: TariffFinder = (model, provider) => [
    ...ownPricesOf(own.byModel, model, provider ?? makerOf(model)).map(ownTariffOf),
    ...listedTariffs(model, provider),
  ];
  if (last === undefined || !Bun.deepEquals(last.own, own)) last = new Pricer(find, own.version, own);
  return last;
}
