import type { Client } from "@connectrpc/connect";
import type { FurtherRates } from "../core/price-rates.ts";
import type * as wire from "../gen/converge/ledger/v1/prices_pb.ts";
import { readable, type Readable } from "./conversations.ts";
import type { CallOptions, SendCall } from "./call.ts";

/** A price with `like` lacks the rates while that model has none. */
export type Price = Readable<wire.Price>;
export type PriceList = Readable<wire.ListPricesResponse>;
export type LoadedPriceList = Readable<wire.LoadedPriceList>;
export type PriceListLoad = Readable<wire.LoadPriceListResponse>;

/** US dollars for a million tokens, and `webSearch` for a thousand searches. A kind of token without a rate has that of input or output. */
export interface NewPrice extends FurtherRates {
  readonly input: number;
  readonly output: number;
  /** The first day, in UTC, such as `2026-03-01`. By default all time. */
  readonly from?: string | undefined;
}

/** The price of a deployment or an alias, which follows that of the model `like`. */
export interface LikePrice extends Pick<NewPrice, "from"> {
  readonly like: string;
}

/** All need the scope `operate`, except the look-up of one model. */
export interface PriceCalls {
  /** Lists the operator's own prices. With `model`: those of that model, and its price in the price list. */
  list(options?: CallOptions & { readonly model?: string | undefined }): Promise<PriceList>;
  /** Replaces the model's price that begins on the same day. `MODEL@TIER` names one tier. */
  set(model: string, price: NewPrice | LikePrice, options?: CallOptions): Promise<Price>;
  /** Removes all own prices of a model, or the one that begins on the day `from`. Returns them. */
  remove(model: string, options?: CallOptions & Pick<NewPrice, "from">): Promise<Price[]>;
  /** Takes the contents of a data file of genai-prices. */
  load(data: Uint8Array | string, options?: CallOptions): Promise<PriceListLoad>;
  /** Returns to the built-in list. Returns the list that was loaded, if any. */
  unload(options?: CallOptions): Promise<LoadedPriceList | undefined>;
}

export function priceCalls(service: Client<typeof wire.PriceService>, call: SendCall): PriceCalls {
  return {
    async list({ model = "", signal } = {}) {
      return readable(await call(signal, (how) => service.listPrices({ model }, how)));
    },
    async set(model, given, { signal } = {}) {
      // A price that was returned has the rates of its `like` too.
      const terms = "like" in given && "model" in given && given.like ? { like: given.like } : given;
      const { price } = await call(signal, (how) =>
        service.setPrice({ price: { ...terms, model, from: given.from ?? "" } }, how),
      );
      if (price === undefined) throw new Error("the answer does not describe a price");
      return readable(price);
    },
    async remove(model, { from = "", signal } = {}) {
      const { removed } = await call(signal, (how) => service.removePrices({ model, from }, how));
      return readable(removed);
    },
    async load(file, { signal } = {}) {
      const data = typeof file === "string" ? new TextEncoder().encode(file) : file;
      return readable(await call(signal, (how) => service.loadPriceList({ data }, how)));
    },
    async unload({ signal } = {}) {
      const { removed } = await call(signal, (how) => service.unloadPriceList({}, how));
      return removed && readable(removed);
    },
  };
}
