import { unlessThrown } from "../unless-thrown.js";
const closers = { "{": "}", "[": "]" };
const literals = ["true", "false", "null"];
const scalarEnd = /[\s,\]}]|$/g;
const numberStart = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/;
export function parsePartialJson(text) {
    return unlessThrown(() => JSON.parse(completed(text)));
}
function completed(text) {
    const open = [];
    let end = 0;
    let isName = false;
    const closed = (length, rest = "") => text.slice(0, length) + rest + open.toReversed().join("");
    for (let at = 0; at < text.length;) {
        const character = text.charAt(at);
        const closer = closers[character];
        if (character === '"') {
            const string = scanString(text, at);
            if (!string.isWhole)
                return isName ? closed(end) : closed(string.end, '"');
            at = string.end;
            if (!isName)
                end = at;
        }
        else if (closer !== undefined || character === "}" || character === "]") {
            if (closer === undefined)
                open.pop();
            else
                open.push(closer);
            isName = character === "{";
            end = at += 1;
        }
        else if (/[\s,:]/.test(character)) {
            if (character === "," || character === ":")
                isName = character === "," && open.at(-1) === "}";
            at += 1;
        }
        else {
            scalarEnd.lastIndex = at;
            const scalar = text.slice(at, scalarEnd.exec(text)?.index);
            if (at + scalar.length === text.length) {
                const whole = literals.find((literal) => literal.startsWith(scalar)) ?? numberStart.exec(scalar)?.[0];
                return whole === undefined ? closed(end) : closed(at, whole);
            }
            end = at += scalar.length;
        }
    }
    return closed(end);
}
function scanString(text, start) {
    let at = start + 1;
    while (at < text.length && text[at] !== '"') {
        const length = text[at] !== "\\" ? 1 : text[at + 1] === "u" ? 6 : 2;
        if (at + length > text.length)
            return { end: at, isWhole: false };
        at += length;
    }
    return at < text.length ? { end: at + 1, isWhole: true } : { end: at, isWhole: false };
}
