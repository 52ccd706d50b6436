import { unlessThrown } from "./unless-thrown.js";
export function textEncodingOf([first, second]) {
    if (first === 0xff && second === 0xfe)
        return "utf-16le";
    return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}
export function decodeTextFile(bytes) {
    const text = new TextDecoder(textEncodingOf(bytes), { fatal: true }).decode(bytes);
    // UTF-16 without a mark is often valid UTF-8. Later zeros may be those of a payload that the file quotes.
    if (text.slice(0, 2).includes("\0"))
        throw new TypeError("the text has zero bytes");
    return text;
}
export function fileText(bytes) {
    return unlessThrown(() => decodeTextFile(bytes));
}
export function withoutByteOrderMark(bytes) {
    return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
}
export function asWritten(text) {
    const unmarked = text.startsWith("\u{FEFF}") ? text.slice(1) : text;
    return unmarked.includes("\r") ? unmarked.replaceAll(/\r\n?/g, "\n") : unmarked;
}
export function changeIn(text) {
    if (text.includes("\0"))
        return "has zero bytes, as text has that was saved in UTF-16";
    if (/[ \t]\n/.test(text))
        return "has blanks at the end of a line, which some program has added";
    if (text.endsWith("\n\n"))
        return "has empty lines at its end, which some program has added";
    return text === "" || text.endsWith("\n")
        ? undefined
        : "has no line end behind its last line: its end was cut off";
}
