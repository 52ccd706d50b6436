const json = JSON;
export function parseExactJson(text) {
    // Most texts have none, and are parsed faster without looking at every value.
    // The first pattern is several times faster than the second.
    return /\d{16}/.test(text) && /[:[,\s]-?\d{16}/.test(text)
        ? json.parse(text, withDigits)
        : JSON.parse(text);
}
export function mayHaveLongNumbers(text) {
    return /(?:^|[:[,\s])-?(?:\d{16}|(?:0\.0*)?[1-9](?:\.?\d){17}|\d[\d.]*[eE](?:\+?\d\d|-\d{3}))/.test(text);
}
export function parseWrittenNumbers(text) {
    return reviveNumbers(text, (value, source) => (String(value) === source ? value : json.rawJSON(source)));
}
export function reviveNumbers(text, revive) {
    return json.parse(text, (_, value, { source = "" }) => typeof value === "number" ? revive(value, source) : value);
}
export function digitsOf(value) {
    // The look at the member is much faster than the test.
    const mayBeRaw = typeof value === "object" && value !== null && "rawJSON" in value;
    return mayBeRaw && json.isRawJSON(value) ? value.rawJSON : undefined;
}
function withDigits(_, value, { source = "" }) {
    if (typeof value !== "number" || Number.isSafeInteger(value) || !/^-?\d+$/.test(source))
        return value;
    return Number.isFinite(value) && BigInt(source) === BigInt(value) ? value : json.rawJSON(source);
}
