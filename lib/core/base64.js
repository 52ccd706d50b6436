const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const values = Uint8Array.from({ length: 128 }, (_, code) => {
    const value = alphabet.indexOf(String.fromCharCode(code));
    return value < 0 ? 64 : value;
});
export function base64(bytes) {
    let text = "";
    for (let at = 0; at < bytes.length; at += 3) {
        const left = bytes.length - at;
        const group = ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
        text += digit(group >> 18) + digit(group >> 12);
        text += (left > 1 ? digit(group >> 6) : "=") + (left > 2 ? digit(group) : "=");
    }
    return text;
}
export function unbase64(text) {
    if (text.length % 4 !== 0)
        return undefined;
    const padding = text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0;
    const digits = text.length - padding;
    const bytes = new Uint8Array((text.length / 4) * 3 - padding);
    let held = 0;
    for (let i = 0; i < digits; i += 1) {
        const value = values[text.charCodeAt(i)] ?? 64;
        if (value === 64)
            return undefined;
        held = ((held << 6) | value) & 0xffff;
        // After 2, 3 and 4 digits of a group one more byte is complete.
        if (i % 4 > 0)
            bytes[(i >> 2) * 3 + (i % 4) - 1] = held >> (6 - 2 * (i % 4));
    }
    // What a lenient reader drops: other texts would give the same bytes.
    const unused = padding === 0 ? 0 : held & (padding === 2 ? 0xf : 0x3);
    return unused === 0 ? bytes : undefined;
}
export function plainBase64(text) {
    const line = unwrapped(text);
    if (line === undefined)
        return undefined;
    const padding = line.endsWith("==") ? 2 : line.endsWith("=") ? 1 : 0;
    const digits = padding === 0 ? line : line.slice(0, -padding);
    const over = digits.length % 4;
    if (over === 1 || (padding > 0 && over + padding !== 4))
        return undefined;
    // Of the last digit 4 bits are unused if one byte is left, and 2 if two are.
    if (over > 0 && !(over === 2 ? /[AQgw]$/ : /[AEIMQUYcgkosw048]$/).test(digits.slice(-1)))
        return undefined;
    if (/^[A-Za-z0-9+/]*$/.test(digits))
        return line;
    if (!/^[\w-]*$/.test(digits))
        return undefined;
    return Uint8Array.fromBase64(line, { alphabet: "base64url" }).toBase64();
}
function unwrapped(text) {
    const first = text.indexOf("\n");
    if (first === -1)
        return text;
    const lineBreak = text[first - 1] === "\r" ? "\r\n" : "\n";
    const width = first + 1 - lineBreak.length;
    const end = text.endsWith(lineBreak) ? text.length - lineBreak.length : text.length;
    if (width === 0)
        return undefined;
    if (width === end)
        return text.slice(0, end);
    if (width % 4 !== 0)
        return undefined;
    let start = 0;
    for (; start + width < end; start += width + lineBreak.length)
        if (!text.startsWith(lineBreak, start + width))
            return undefined;
    // Breaks elsewhere are left in their lines, where they are no digits.
    return start >= end || text.slice(start, end).includes("\n")
        ? undefined
        : text.slice(0, end).replaceAll(lineBreak, "");
}
function digit(group) {
    return alphabet[group & 63] ?? "";
}
