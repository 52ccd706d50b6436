/**
 * The rates of a price besides those of input and output. The command, the API and the advice for a missing price share this table.
 *
 * @module
 */
/** `name` is the field in the API's messages, and with hyphens the flag. `key` is the price list's. */
export declare const furtherRates: readonly [{
    readonly field: "cached";
    readonly name: "cached";
    readonly key: "cache_read_mtok";
    readonly unit: "cached input";
}, {
    readonly field: "cacheWrite";
    readonly name: "cache_write";
    readonly key: "cache_write_mtok";
    readonly unit: "cache writes";
}, {
    readonly field: "cacheWrite1h";
    readonly name: "cache_write_1h";
    readonly key: "cache_write_1h_mtok";
    readonly unit: "cache writes for an hour";
}, {
    readonly field: "audioInput";
    readonly name: "audio_input";
    readonly key: "input_audio_mtok";
    readonly unit: "audio input";
}, {
    readonly field: "audioOutput";
    readonly name: "audio_output";
    readonly key: "output_audio_mtok";
    readonly unit: "audio output";
}, {
    readonly field: "imageInput";
    readonly name: "image_input";
    readonly key: "input_image_mtok";
    readonly unit: "image input";
}, {
    readonly field: "imageOutput";
    readonly name: "image_output";
    readonly key: "output_image_mtok";
    readonly unit: "image output";
}, {
    readonly field: "videoOutput";
    readonly name: "video_output";
    readonly key: "output_video_mtok";
    readonly unit: "video output";
}, {
    readonly field: "webSearch";
    readonly name: "web_search";
    readonly key: "web_searches_kcount";
    readonly unit: "web searches";
}];
export type RateField = (typeof furtherRates)[number]["field"];
/** Web searches are priced by the thousand, and all else by the million tokens. */
export type FurtherRates = {
    readonly [Field in RateField]?: number | undefined;
};
/** Begins a tier in a list of rates, and joins it to a model's name in a price: `gpt-5.4@flex`. */
export declare const tierMark = "@";
export declare function flagOf(name: string): string;
/** Takes the name of a rate, or a marked tier. */
export declare function rateText(name: string): string;
