const refusingStatuses = new Set([400, 413, 415, 422]);
const sdkRefusal = /^AI_(?:UnsupportedFunctionality|InvalidDataContent|InvalidPrompt|MessageConversion|NoSuchProviderReference)/;
const accountWords = /api.?key|credit|billing|quota|usage limit|rate.?limit|location is not supported/i;
const settingWords = /temperature|top_?[pk]\b|(?:max|budget)\w*tokens|(?:frequency|presence)_?penalty|reasoning.?effort|thinking.?(?:budget|level)|tool_?choice|response_format|service_tier|invalid schema|\btools[.[]\d|function_declarations|(?:unsupported|unknown|unrecognized) (?:parameter|request argument)|(?:invalid|unknown|not a valid) model|model identifier|decommissioned|\bmodel \S+ (?:does not exist|(?:is |was )?not found)/i;
const historyWords = /\b(?:messages?|contents?|inputs?|prompt|context (?:length|limit|size|window))\b/i;
const outageWords = /^AI_RetryError|overload|unavailable|too many requests|time(?:d )?out|server.(?:had an )?error|network|connect|fetch failed/i;
const fileWords = /(?<![a-z])(?:files?|images?|pdfs?|mime|media|documents?|audio|video|attachments?|url|download[a-z]*)(?![a-z])/i;
const faultWords = /invalid|unsupported|not (?:supported|allowed)|(?:not|unable to) process|too large|too long|exceed|bad request/i;
export function failureKindOf(run) {
    if (run.ending !== "failed")
        return undefined;
    const { status } = run;
    const cause = causeIn(run);
    if (sdkRefusal.test(cause))
        return "refusal";
    // The SDK could not load an address. Its host may be down for a moment, or permanently.
    if (cause.startsWith("AI_DownloadError"))
        return status === 408 || status === 429 || (status ?? 0) >= 500 ? "unknown" : "refusal";
    // OpenAI's answer to a single request above the limit of a minute.
    if (status === 429)
        return /request too large/i.test(cause) ? "refusal" : "passing";
    // An address or the name of a file may have any of the words.
    const words = cause.replaceAll(/\S*(?::\/\/|\w\.\w)\S*/g, "");
    if (accountWords.test(words))
        return "passing";
    if (settingWords.test(cause) && !historyWords.test(cause) && !speaksOfFiles(cause))
        return "passing";
    if (status === undefined) {
        if (outageWords.test(words))
            return "passing";
        const isOfRequest = speaksOfFiles(cause) || cause.startsWith("AI_APICallError");
        return isOfRequest && faultWords.test(words) ? "refusal" : "unknown";
    }
    if (refusingStatuses.has(status))
        return "refusal";
    if (!speaksOfFiles(words) || status === 408 || status > 500)
        return "passing";
    // Some servers of local models answer a broken image with 500.
    return status === 500 ? "unknown" : "refusal";
}
export function causeIn({ cause, error }) {
    return typeof (cause ?? error) === "string" ? String(cause ?? error).slice(0, 2048) : "";
}
export function speaksOfFiles(cause) {
    return fileWords.test(cause);
}
