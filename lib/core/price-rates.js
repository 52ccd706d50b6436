export const furtherRates = [
    { field: "cached", name: "cached", key: "cache_read_mtok", unit: "cached input" },
    { field: "cacheWrite", name: "cache_write", key: "cache_write_mtok", unit: "cache writes" },
    {
        field: "cacheWrite1h",
        name: "cache_write_1h",
        key: "cache_write_1h_mtok",
        unit: "cache writes for an hour",
    },
    { field: "audioInput", name: "audio_input", key: "input_audio_mtok", unit: "audio input" },
    { field: "audioOutput", name: "audio_output", key: "output_audio_mtok", unit: "audio output" },
    { field: "imageInput", name: "image_input", key: "input_image_mtok", unit: "image input" },
    { field: "imageOutput", name: "image_output", key: "output_image_mtok", unit: "image output" },
    { field: "videoOutput", name: "video_output", key: "output_video_mtok", unit: "video output" },
    { field: "webSearch", name: "web_search", key: "web_searches_kcount", unit: "web searches" },
];
export const tierMark = "@";
export function flagOf(name) {
    return `--${name.replaceAll("_", "-")}`;
}
export function rateText(name) {
    if (name.startsWith(tierMark))
        return `the tier ${name.slice(tierMark.length)}`;
    return furtherRates.find((rate) => rate.name === name)?.unit ?? name;
}
