import { encodeUtf8, textIfUtf8 } from "./utf8.js";
export function hex(bytes) {
    return bytes.toHex();
}
export function unhex(text) {
    return text.length % 2 === 0 && /^[0-9a-f]*$/.test(text) ? Uint8Array.fromHex(text) : undefined;
}
export function hexOfText(text) {
    return hex(encodeUtf8(text));
}
export function textOfHex(text, bytesMax = Infinity) {
    const bytes = text === undefined || text.length > 2 * bytesMax ? undefined : unhex(text);
    return bytes && textIfUtf8(bytes);
}
