import { parseWrittenNumbers, reviveNumbers } from "../core/exact-json.js";
import { mayHaveSpellings, parseWithSpellings } from "../core/written-numbers.js";
class LongNumber extends Number {
    #digits;
    constructor(digits) {
        super(digits);
        this.#digits = digits;
    }
    toString() {
        return this.#digits;
    }
    toJSON() {
        return parseWrittenNumbers(this.#digits);
    }
    [Symbol.toPrimitive](hint) {
        return hint === "string" ? this.#digits : this.valueOf();
    }
    [Symbol.for("nodejs.util.inspect.custom")]() {
        return this.#digits;
    }
}
export function parseUnrounded(text) {
    // A double holds every number of up to 15 digits with a moderate exponent.
    if (!/\d[\d.]{15}|\d[eE][-+]?\d{3}/.test(text))
        return JSON.parse(text);
    return reviveNumbers(text, unrounded);
}
export function parseAsWritten(text) {
    return mayHaveSpellings(text) ? parseWithSpellings(text, unrounded) : JSON.parse(text);
}
function unrounded(value, source) {
    return isHeld(value, source) ? value : new LongNumber(source);
}
function isHeld(value, source) {
    const shortest = String(value);
    if (shortest === source)
        return true;
    if (!Number.isFinite(value))
        return false;
    const digits = significantDigits(source);
    if (digits === significantDigits(shortest))
        return true;
    // C writes the double 0.1 as 0.10000000000000001.
    return /[.eE]/.test(source) && digits === significantDigits(value.toPrecision(17));
}
function significantDigits(number) {
    return /[1-9](?:\d*[1-9])?/.exec(number.replace(/[eE].*|\./g, ""))?.[0] ?? "";
}
