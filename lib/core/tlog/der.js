import { assert } from "../assert.js";
import { hex } from "../hex.js";
import { refused } from "../reasons.js";
export const tags = {
    boolean: 0x01,
    integer: 0x02,
    octets: 0x04,
    null: 0x05,
    oid: 0x06,
    utf8: 0x0c,
    time: 0x18,
    sequence: 0x30,
    set: 0x31,
    plain: 0x80,
    around: 0xa0,
};
export function malformed(fault) {
    return refused("TIMESTAMP_MALFORMED", `Timestamp ${fault}`);
}
export class DerReader {
    #rest;
    constructor(bytes) {
        this.#rest = bytes;
    }
    get done() {
        return this.#rest.length === 0;
    }
    take(tag) {
        const rest = this.#rest;
        const [found, first] = rest;
        if (found === undefined || first === undefined)
            throw malformed("is cut short");
        if (found !== (tag ?? found) || (found & 0x1f) === 0x1f)
            throw unexpected();
        const start = first < 0x80 ? 2 : 2 + first - 0x80;
        const length = first < 0x80 ? first : bigEndian(rest.subarray(2, start));
        if (start + length > rest.length)
            throw malformed("is cut short");
        if (first >= 0x80 && (length < 0x80 || rest[2] === 0))
            throw malformed("has a length that is not DER");
        const end = start + length;
        this.#rest = rest.subarray(end);
        return { tag: found, content: rest.subarray(start, end), bytes: rest.subarray(0, end) };
    }
    optional(tag) {
        return this.#rest[0] === tag ? this.take() : undefined;
    }
    enter(tag = tags.sequence) {
        return new DerReader(this.take(tag).content);
    }
    enterLast(tag = tags.sequence) {
        const inner = this.enter(tag);
        this.end();
        return inner;
    }
    oid() {
        return hex(this.take(tags.oid).content);
    }
    end() {
        if (!this.done)
            throw unexpected();
    }
}
function unexpected() {
    return malformed("is not laid out as RFC 3161 says");
}
function bigEndian(bytes) {
    return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}
export function smallInteger(element) {
    if (element === undefined)
        return 0;
    const [first = 0x80, second = 0x80] = element.content;
    if (first >= 0x80 || (first === 0 && second < 0x80) || element.content.length > 4)
        throw malformed("has a number that is out of range or not DER");
    return bigEndian(element.content);
}
export function integerContent(unsigned) {
    const start = unsigned.findIndex((byte) => byte !== 0);
    const digits = start < 0 ? [] : [...unsigned.subarray(start)];
    return Uint8Array.from((digits[0] ?? 0x80) < 0x80 ? digits : [0, ...digits]);
}
export function shortElement(tag, ...parts) {
    const content = parts.flatMap((part) => [...part]);
    assert(content.length < 0x80, "the length of a short element is one byte");
    return Uint8Array.of(tag, content.length, ...content);
}
