import { exactNumberOf, rawNumber, reviveNumbers } from "./exact-json.js";
const doubtfulNumber = /[:,[]\s*(-0|-?\d{16,}|-?\d+[.eE][\d.eE+-]+)\s*(?=[,\]}])/g;
const spellings = new WeakMap();
export function mayHaveSpellings(text) {
    if (/^\s*[-\d]/.test(text))
        return String(Number(text)) !== text;
    for (const { 1: written, index } of text.matchAll(doubtfulNumber)) {
        // A name that ends with an escaped quotation mark is within a string.
        const isEmbedded = text[index - 1] === '"' && text[index - 2] === "\\" && text[index - 3] !== "\\";
        if (!isEmbedded && String(Number(written)) !== written)
            return true;
    }
    return false;
}
export function parseWithSpellings(text, revive = exactNumberOf) {
    return reviveNumbers(text, (value, source, holder, name) => {
        const revived = revive(value, source);
        if (typeof revived !== "number" || String(value) === source)
            return revived;
        if (!spellings.has(holder)) {
            if (Object.hasOwn(holder, "toJSON"))
                return rawNumber(source);
            spellings.set(Object.defineProperty(holder, "toJSON", { value: toJSON, writable: true }), new Map());
        }
        spellings.get(holder)?.set(name, source);
        return value;
    });
}
export function asWritten(holder) {
    const written = "toJSON" in holder ? spellings.get(holder) : undefined;
    if (written === undefined)
        return holder;
    const members = Object.entries(holder).map(([name, value]) => {
        const source = written.get(name);
        return [name, source !== undefined && value === Number(source) ? rawNumber(source) : value];
    });
    return (Array.isArray(holder) ? members.map(([, value]) => value) : Object.fromEntries(members));
}
function toJSON() {
    return asWritten(this);
}
