import type { Client } from "@connectrpc/connect";
import type * as wire from "../gen/converge/ledger/v1/prices_pb.js";
import { type Readable } from "./conversations.js";
import type { SendCall } from "./integrity-calls.js";
import type { CallOptions } from "./ledger-client.js";
export type Price = Readable<wire.Price>;
export type PriceList = Readable<wire.ListPricesResponse>;
/** US dollars for a million tokens. */
export interface NewPrice {
    readonly input: number;
    readonly output: number;
    /** Of input that is read from the cache, and written to it. By default `input`. */
    readonly cached?: number | undefined;
    readonly cacheWrite?: number | undefined;
    /** The first day, in UTC, such as `2026-03-01`. By default all time. */
    readonly from?: string | undefined;
}
/** All need the scope `operate`, except the look-up of one model. */
export interface PriceCalls {
    /** Lists the operator's own prices. With `model`: those of that model, and its price in the built-in list. */
    list(options?: CallOptions & {
        readonly model?: string | undefined;
    }): Promise<PriceList>;
    /** Replaces the model's price that begins on the same day. */
    set(model: string, price: NewPrice, options?: CallOptions): Promise<Price>;
    /** Removes all own prices of a model, or the one that begins on the day `from`. Returns them. */
    remove(model: string, options?: CallOptions & Pick<NewPrice, "from">): Promise<Price[]>;
}
export declare function priceCalls(service: Client<typeof wire.PriceService>, callWithRetries: SendCall): PriceCalls;
