import { assert } from "./assert.js";
const encoder = new TextEncoder();
// A leading U+FEFF is text here, not a byte-order mark.
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
export function utf8Length(text) {
    let bytes = text.length;
    for (let i = 0; i < text.length; i += 1) {
        const unit = text.charCodeAt(i);
        if (unit < 0x80)
            continue;
        if (unit < 0x800)
            bytes += 1;
        else if (unit < 0xd800 || unit > 0xdbff || !isLowSurrogate(text, i + 1))
            bytes += 2;
        else {
            bytes += 2;
            i += 1;
        }
    }
    return bytes;
}
export function encodeUtf8(text) {
    return encoder.encode(text);
}
export function writeUtf8(target, offset, text) {
    if (text.length > 64)
        return writeLong(target, offset, text);
    for (let i = 0; i < text.length; i += 1) {
        const unit = text.charCodeAt(i);
        if (unit >= 0x80)
            return writeLong(target, offset, text);
        target[offset + i] = unit;
    }
    return offset + text.length;
}
export function decodeUtf8(bytes) {
    return decoder.decode(bytes);
}
export function textIfUtf8(bytes) {
    try {
        return decodeUtf8(bytes);
    }
    catch {
        return undefined;
    }
}
function writeLong(target, offset, text) {
    const { read, written } = encoder.encodeInto(text, target.subarray(offset));
    assert(read === text.length, "the target has room for the text");
    return offset + written;
}
function isLowSurrogate(text, index) {
    const unit = text.charCodeAt(index);
    return unit >= 0xdc00 && unit <= 0xdfff;
}
const unsafe = /(?!\n)[\p{Cc}\u{AD}\u{61C}\u{180E}\u{200B}-\u{200F}\u{2028}-\u{202E}\u{2060}-\u{206F}\u{FEFF}\u{FFF9}-\u{FFFB}\u{E0000}-\u{E007F}]/gu;
export function withoutControls(text) {
    return text.replaceAll(unsafe, unicodeEscape);
}
export function unicodeEscape(text) {
    return text.replaceAll(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
export function safeJson(value) {
    return withoutControls(JSON.stringify(value));
}
