const json = JSON;
export function parseExactJson(text) {
    // Most texts have none, and are parsed faster without looking at every value.
    // The first pattern is several times faster than the second.
    return /\d{16}/.test(text) && /[:[,\s]-?\d{16}/.test(text)
        ? reviveNumbers(text, exactNumberOf)
        : JSON.parse(text);
}
export function mayHaveLongNumbers(text) {
    return /(?:^|[:[,\s])-?(?:\d{16}|(?:0\.0*)?[1-9](?:\.?\d){17}|\d[\d.]*[eE](?:\+?\d\d|-\d{3}))/.test(text);
}
export function parseWrittenNumbers(text) {
    return reviveNumbers(text, (value, source) => (String(value) === source ? value : rawNumber(source)));
}
export function reviveNumbers(text, revive) {
    return json.parse(text, function (name, value, { source = "" }) {
        return typeof value === "number" ? revive(value, source, this, name) : value;
    });
}
export function rawNumber(source) {
    return json.rawJSON(source);
}
export function digitsOf(value) {
    // The look at the member is much faster than the test.
    const mayBeRaw = typeof value === "object" && value !== null && "rawJSON" in value;
    return mayBeRaw && json.isRawJSON(value) ? value.rawJSON : undefined;
}
export function exactNumberOf(value, source) {
    if (Number.isSafeInteger(value) || !/^-?\d+$/.test(source))
        return value;
    return Number.isFinite(value) && BigInt(source) === BigInt(value) ? value : rawNumber(source);
}
