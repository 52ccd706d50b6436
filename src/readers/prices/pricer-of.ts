import type { RecordedPrices } from "./own-price.ts";
import type { PriceBook } from "./price-book.ts";
import { Pricer } from "./pricer.ts";

let last: { readonly own: RecordedPrices; readonly book: PriceBook; readonly pricer: Pricer } | undefined;

/** Returns the pricer of the operator's prices and the lists. It is the same as last time for equal prices. */
export async function pricerOf(own: RecordedPrices): Promise<Pricer> {
  return (await opened(own)).pricer;
}

export async function priceBookOf(own: RecordedPrices): Promise<PriceBook> {
  return (await opened(own)).book;
}

async function opened(own: RecordedPrices): Promise<NonNullable<typeof last>> {
  const { PriceBook } = await import("./price-book.ts");
  if (last !== undefined && Bun.deepEquals(last.own, own)) return last;
  const book = new PriceBook(own);
  const pricer = new Pricer((model, provider, tier) => book.tariffs(model, provider, tier), own.version, own);
  last = { own, book, pricer };
  return last;
}
