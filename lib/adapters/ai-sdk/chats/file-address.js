import { isObject } from "../../json.js";
const unusableSchemes = new Set("data: blob: file: filesystem: content: about: javascript: mailto: tel: cid: ftp: ws: wss:".split(" "));
const dataHeader = /^data:[^,]*;base64,(?=.)/i;
const otherThanBase64 = /[^\w+/=%\s-]/;
export function isFilePart({ type }) {
    return type === "file" || type === "reasoning-file";
}
export function isUsableFile({ url, mediaType, providerReference }) {
    if (typeof mediaType !== "string" || typeof url !== "string")
        return false;
    if (isObject(providerReference))
        return true;
    // Parsing would copy the data.
    const [header] = dataHeader.exec(url) ?? [];
    if (header !== undefined)
        return !otherThanBase64.test(url.slice(header.length));
    return URL.canParse(url) && !unusableSchemes.has(new URL(url).protocol);
}
