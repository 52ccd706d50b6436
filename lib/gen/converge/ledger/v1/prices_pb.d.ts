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
     * A model's name, or PROVIDER/MODEL; with @TIER at its end, the price is that of one tier. It is kept in lower case.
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
     * Both are required, unless like is set.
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
    /**
     * Missing means the rate of cache_write, input or output.
     *
     * @generated from field: optional double cache_write_1h = 7;
     */
    cacheWrite1h?: number | undefined;
    /**
     * @generated from field: optional double audio_input = 8;
     */
    audioInput?: number | undefined;
    /**
     * @generated from field: optional double audio_output = 9;
     */
    audioOutput?: number | undefined;
    /**
     * @generated from field: optional double image_input = 10;
     */
    imageInput?: number | undefined;
    /**
     * @generated from field: optional double image_output = 11;
     */
    imageOutput?: number | undefined;
    /**
     * @generated from field: optional double video_output = 12;
     */
    videoOutput?: number | undefined;
    /**
     * US dollars for a thousand searches.
     *
     * @generated from field: optional double web_search = 13;
     */
    webSearch?: number | undefined;
    /**
     * The model whose prices apply. A request then has no rates, and a response has that model's current ones.
     *
     * @generated from field: optional string like = 14;
     */
    like?: string | undefined;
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
     * With model: the current rates of the price list for a small call, if it has the model.
     *
     * @generated from field: converge.ledger.v1.Price listed = 2;
     */
    listed?: Price | undefined;
    /**
     * The date of the newer of the two lists. The other one prices only the models that it lacks.
     *
     * @generated from field: string list_date = 3;
     */
    listDate: string;
    /**
     * @generated from field: string built_in_date = 4;
     */
    builtInDate: string;
    /**
     * @generated from field: converge.ledger.v1.LoadedPriceList loaded = 5;
     */
    loaded?: LoadedPriceList | undefined;
};
/**
 * Describes the message converge.ledger.v1.ListPricesResponse.
 * Use `create(ListPricesResponseSchema)` to create a new message.
 */
export declare const ListPricesResponseSchema: GenMessage<ListPricesResponse>;
/**
 * @generated from message converge.ledger.v1.LoadedPriceList
 */
export type LoadedPriceList = Message<"converge.ledger.v1.LoadedPriceList"> & {
    /**
     * The day on which it was loaded, in UTC.
     *
     * @generated from field: string date = 1;
     */
    date: string;
    /**
     * @generated from field: uint32 models = 2;
     */
    models: number;
};
/**
 * Describes the message converge.ledger.v1.LoadedPriceList.
 * Use `create(LoadedPriceListSchema)` to create a new message.
 */
export declare const LoadedPriceListSchema: GenMessage<LoadedPriceList>;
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
 * @generated from message converge.ledger.v1.LoadPriceListRequest
 */
export type LoadPriceListRequest = Message<"converge.ledger.v1.LoadPriceListRequest"> & {
    /**
     * The file's bytes: JSON in the form v1, v2 or v3 of genai-prices.
     *
     * @generated from field: bytes data = 1;
     */
    data: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.LoadPriceListRequest.
 * Use `create(LoadPriceListRequestSchema)` to create a new message.
 */
export declare const LoadPriceListRequestSchema: GenMessage<LoadPriceListRequest>;
/**
 * @generated from message converge.ledger.v1.LoadPriceListResponse
 */
export type LoadPriceListResponse = Message<"converge.ledger.v1.LoadPriceListResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.LoadedPriceList loaded = 1;
     */
    loaded?: LoadedPriceList | undefined;
    /**
     * The models that only this list has, and those that only the built-in one has.
     *
     * @generated from field: uint32 added_models = 2;
     */
    addedModels: number;
    /**
     * @generated from field: uint32 lacked_models = 3;
     */
    lackedModels: number;
};
/**
 * Describes the message converge.ledger.v1.LoadPriceListResponse.
 * Use `create(LoadPriceListResponseSchema)` to create a new message.
 */
export declare const LoadPriceListResponseSchema: GenMessage<LoadPriceListResponse>;
/**
 * @generated from message converge.ledger.v1.UnloadPriceListRequest
 */
export type UnloadPriceListRequest = Message<"converge.ledger.v1.UnloadPriceListRequest"> & {};
/**
 * Describes the message converge.ledger.v1.UnloadPriceListRequest.
 * Use `create(UnloadPriceListRequestSchema)` to create a new message.
 */
export declare const UnloadPriceListRequestSchema: GenMessage<UnloadPriceListRequest>;
/**
 * @generated from message converge.ledger.v1.UnloadPriceListResponse
 */
export type UnloadPriceListResponse = Message<"converge.ledger.v1.UnloadPriceListResponse"> & {
    /**
     * Missing if no list was loaded.
     *
     * @generated from field: converge.ledger.v1.LoadedPriceList removed = 1;
     */
    removed?: LoadedPriceList | undefined;
};
/**
 * Describes the message converge.ledger.v1.UnloadPriceListResponse.
 * Use `create(UnloadPriceListResponseSchema)` to create a new message.
 */
export declare const UnloadPriceListResponseSchema: GenMessage<UnloadPriceListResponse>;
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
     * The date of the price list, such as 2026-12-01; empty unless an estimate comes from one.
     *
     * @generated from field: string list_date = 6;
     */
    listDate: string;
    /**
     * The rates that estimated calls need and their prices lack: fields of Price, such as cached, and tiers, such as @flex. Such
     * tokens have the rate of plain input or output, such searches add nothing, and such a tier has the standard rates.
     *
     * @generated from field: repeated string missing_rates = 7;
     */
    missingRates: string[];
    /**
     * Of unpriced_calls, those that were stopped before they reported tokens.
     *
     * @generated from field: uint32 stopped_calls = 8;
     */
    stoppedCalls: number;
    /**
     * Of the other unpriced_calls, those that report no tokens, so that no price would apply. Missing if there are none.
     *
     * @generated from field: optional uint32 tokenless_calls = 9;
     */
    tokenlessCalls?: number | undefined;
};
/**
 * Describes the message converge.ledger.v1.Spend.
 * Use `create(SpendSchema)` to create a new message.
 */
export declare const SpendSchema: GenMessage<Spend>;
/**
 * Own prices win over the price list, and apply to past calls too.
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
    /**
     * Stores a data file of genai-prices in place of the one before. A faulty file is refused, and changes nothing. Needs the scope
     * operate.
     *
     * @generated from rpc converge.ledger.v1.PriceService.LoadPriceList
     */
    loadPriceList: {
        methodKind: "unary";
        input: typeof LoadPriceListRequestSchema;
        output: typeof LoadPriceListResponseSchema;
    };
    /**
     * Returns to the built-in list. Needs the scope operate.
     *
     * @generated from rpc converge.ledger.v1.PriceService.UnloadPriceList
     */
    unloadPriceList: {
        methodKind: "unary";
        input: typeof UnloadPriceListRequestSchema;
        output: typeof UnloadPriceListResponseSchema;
    };
}>;
