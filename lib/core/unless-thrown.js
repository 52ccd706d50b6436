import { decodeUtf8 } from "./utf8.js";
export function unlessThrown(read, kind) {
    try {
        return read();
    }
    catch (error) {
        if (kind === undefined || error instanceof kind)
            return undefined;
        throw error;
    }
}
export function jsonIfValid(source) {
    return unlessThrown(() => JSON.parse(typeof source === "string" ? source : decodeUtf8(source)));
}
