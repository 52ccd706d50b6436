import { encodeUtf8, textIfUtf8 } from "./utf8.js";
const digits = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
export function hex(bytes) {
    // Not every runtime has it yet. https://tc39.es/proposal-arraybuffer-base64/
    const native = bytes.toHex;
    if (native !== undefined)
        return native.call(bytes);
    let text = "";
    for (const byte of bytes)
        text += digits[byte];
    return text;
}
export function unhex(text) {
    if (text.length % 2 !== 0 || !/^[0-9a-f]*$/.test(text))
        return undefined;
    const { fromHex } = Uint8Array;
    if (fromHex !== undefined)
        return fromHex.call(Uint8Array, text);
    const bytes = new Uint8Array(text.length / 2);
    for (let i = 0; i < bytes.length; i += 1)
        bytes[i] = Number.parseInt(text.slice(2 * i, 2 * i + 2), 16);
    return bytes;
}
export function hexOfText(text) {
    return hex(encodeUtf8(text));
}
export function textOfHex(text, bytesMax = Infinity) {
    const bytes = text === undefined || text.length > 2 * bytesMax ? undefined : unhex(text);
    return bytes && textIfUtf8(bytes);
}
