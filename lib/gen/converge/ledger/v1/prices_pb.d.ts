import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/prices.proto.
 */
export declare const file_converge_ledger_v1_prices: GenFile;
/**
 * Rates are US dollars for a million tokens.
 *
 * @generated from message converge.ledger.v1.Price
 */
export type Price = Message<"converge.ledger.v1.Price"> & {
    /**
     * A model's name, or PROVIDER/MODEL. It is kept in lower case.
     *
     * @generated from field: string model = 1;
     */
    model: string;
    /**
     * The first day, in UTC, such as 2026-03-01; empty means all time.
     *
     * @generated from field: string from = 2;
     */
    from: string;
    /**
     * Both are required.
     *
     * @generated from field: optional double input = 3;
     */
    input?: number | undefined;
    /**
     * @generated from field: optional double output = 4;
     */
    output?: number | undefined;
    /**
     * Of input that is read from the cache, and written to it; missing means the rate of input.
     *
     * @generated from field: optional double cached = 5;
     */
    cached?: number | undefined;
    /**
     * @generated from field: optional double cache_write = 6;
     */
    cacheWrite?: number | undefined;
};
/**
 * Describes the message converge.ledger.v1.Price.
 * Use `create(PriceSchema)` to create a new message.
 */
export declare const PriceSchema: GenMessage<Price>;
/**
 * @generated from message converge.ledger.v1.ListPricesRequest
 */
export type ListPricesRequest = Message<"converge.ledger.v1.ListPricesRequest"> & {
    /**
     * Only the prices that apply to this model; empty means all own prices.
     *
     * @generated from field: string model = 1;
     */
    model: string;
};
/**
 * Describes the message converge.ledger.v1.ListPricesRequest.
 * Use `create(ListPricesRequestSchema)` to create a new message.
 */
export declare const ListPricesRequestSchema: GenMessage<ListPricesRequest>;
/**
 * @generated from message converge.ledger.v1.ListPricesResponse
 */
export type ListPricesResponse = Message<"converge.ledger.v1.ListPricesResponse"> & {
    /**
     * The operator's own.
     *
     * @generated from field: repeated converge.ledger.v1.Price prices = 1;
     */
    prices: Price[];
    /**
     * With model: the current rates of the built-in list for a small call, if it has the model.
     *
     * @generated from field: converge.ledger.v1.Price listed = 2;
     */
    listed?: Price | undefined;
    /**
     * The date of the built-in list.
     *
     * @generated from field: string list_date = 3;
     */
    listDate: string;
};
/**
 * Describes the message converge.ledger.v1.ListPricesResponse.
 * Use `create(ListPricesResponseSchema)` to create a new message.
 */
export declare const ListPricesResponseSchema: GenMessage<ListPricesResponse>;
/**
 * @generated from message converge.ledger.v1.SetPriceRequest
 */
export type SetPriceRequest = Message<"converge.ledger.v1.SetPriceRequest"> & {
    /**
     * @generated from field: converge.ledger.v1.Price price = 1;
     */
    price?: Price | undefined;
};
/**
 * Describes the message converge.ledger.v1.SetPriceRequest.
 * Use `create(SetPriceRequestSchema)` to create a new message.
 */
export declare const SetPriceRequestSchema: GenMessage<SetPriceRequest>;
/**
 * @generated from message converge.ledger.v1.SetPriceResponse
 */
export type SetPriceResponse = Message<"converge.ledger.v1.SetPriceResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.Price price = 1;
     */
    price?: Price | undefined;
};
/**
 * Describes the message converge.ledger.v1.SetPriceResponse.
 * Use `create(SetPriceResponseSchema)` to create a new message.
 */
export declare const SetPriceResponseSchema: GenMessage<SetPriceResponse>;
/**
 * @generated from message converge.ledger.v1.RemovePricesRequest
 */
export type RemovePricesRequest = Message<"converge.ledger.v1.RemovePricesRequest"> & {
    /**
     * @generated from field: string model = 1;
     */
    model: string;
    /**
     * Only the price that begins on this day; empty means all of the model.
     *
     * @generated from field: string from = 2;
     */
    from: string;
};
/**
 * Describes the message converge.ledger.v1.RemovePricesRequest.
 * Use `create(RemovePricesRequestSchema)` to create a new message.
 */
export declare const RemovePricesRequestSchema: GenMessage<RemovePricesRequest>;
/**
 * @generated from message converge.ledger.v1.RemovePricesResponse
 */
export type RemovePricesResponse = Message<"converge.ledger.v1.RemovePricesResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.Price removed = 1;
     */
    removed: Price[];
};
/**
 * Describes the message converge.ledger.v1.RemovePricesResponse.
 * Use `create(RemovePricesResponseSchema)` to create a new message.
 */
export declare const RemovePricesResponseSchema: GenMessage<RemovePricesResponse>;
/**
 * The cost of some calls, in US dollars. A call has its reported cost, else an estimate from its tokens, else no price.
 *
 * @generated from message converge.ledger.v1.Spend
 */
export type Spend = Message<"converge.ledger.v1.Spend"> & {
    /**
     * Of the calls that have a price; missing if none has.
     *
     * @generated from field: optional double total = 1;
     */
    total?: number | undefined;
    /**
     * The part of total that is estimated.
     *
     * @generated from field: double estimated = 2;
     */
    estimated: number;
    /**
     * Model calls, and retrievals that have tokens or a cost.
     *
     * @generated from field: uint32 calls = 3;
     */
    calls: number;
    /**
     * @generated from field: uint32 estimated_calls = 4;
     */
    estimatedCalls: number;
    /**
     * @generated from field: uint32 unpriced_calls = 5;
     */
    unpricedCalls: number;
    /**
     * The date of the built-in price list, such as 2026-12-01; empty unless an estimate comes from it.
     *
     * @generated from field: string list_date = 6;
     */
    listDate: string;
};
/**
 * Describes the message converge.ledger.v1.Spend.
 * Use `create(SpendSchema)` to create a new message.
 */
export declare const SpendSchema: GenMessage<Spend>;
/**
 * Own prices win over the built-in list, and apply to past calls too. Servers up to version 0.4.0 return UNIMPLEMENTED.
 *
 * @generated from service converge.ledger.v1.PriceService
 */
export declare const PriceService: GenService<{
    /**
     * Needs the scope operate, unless it names a model.
     *
     * @generated from rpc converge.ledger.v1.PriceService.ListPrices
     */
    listPrices: {
        methodKind: "unary";
        input: typeof ListPricesRequestSchema;
        output: typeof ListPricesResponseSchema;
    };
    /**
     * Replaces the model's price that begins on the same day. Needs the scope operate.
     *
     * @generated from rpc converge.ledger.v1.PriceService.SetPrice
     */
    setPrice: {
        methodKind: "unary";
        input: typeof SetPriceRequestSchema;
        output: typeof SetPriceResponseSchema;
    };
    /**
     * Needs the scope operate.
     *
     * @generated from rpc converge.ledger.v1.PriceService.RemovePrices
     */
    removePrices: {
        methodKind: "unary";
        input: typeof RemovePricesRequestSchema;
        output: typeof RemovePricesResponseSchema;
    };
}>;
