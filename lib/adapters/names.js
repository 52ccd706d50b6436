import { sha256Of } from "./text.js";
const nameLengthMax = 256;
const hashMark = "~";
export function encodeName(id) {
    return id.replaceAll(/^\.(?=\.?$)|[^\w.-]/gu, (character) => {
        const unit = character.charCodeAt(0);
        const hex = unit.toString(16).toUpperCase().padStart(2, "0");
        if (unit < 0x80)
            return `%${hex}`;
        return character.isWellFormed() ? encodeURIComponent(character) : `%u${hex}`;
    });
}
export async function nameOf(id, lengthMax = nameLengthMax) {
    const name = encodeName(id);
    if (name.length <= lengthMax)
        return name;
    const end = hashMark + (await sha256Of(name));
    return name.slice(0, lengthMax - end.length) + end;
}
export function idOf(name) {
    try {
        const id = name.replaceAll(/%u([\dA-F]{4})|(?:%[\dA-F]{2})+/g, (escapes, unit) => unit === undefined ? decodeURIComponent(escapes) : String.fromCharCode(Number.parseInt(unit, 16)));
        return encodeName(id) === name ? id : undefined;
    }
    catch {
        return undefined;
    }
}
export async function requiredNameOf(field, id) {
    return await nameOf(requiredId(field, id));
}
export function requiredId(field, id) {
    if (typeof id === "string" && id !== "")
        return id;
    throw new TypeError(`${field} is ${id === "" ? "empty" : `of type ${typeof id}`}: give text of at least one character`);
}
