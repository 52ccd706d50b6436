import { unlessThrown } from "./unless-thrown.js";
export function base64(bytes) {
    return bytes.toBase64();
}
export function unbase64(text) {
    const bytes = unlessThrown(() => Uint8Array.fromBase64(text));
    // `fromBase64` also takes blanks, missing padding and bits that no byte has: other texts would give the same bytes.
    return bytes?.toBase64() === text ? bytes : undefined;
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
