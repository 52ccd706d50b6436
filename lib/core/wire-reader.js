import { decodeUtf8 } from "./utf8.js";
const asciiMax = 12;
export class WireReader {
    #at;
    #end;
    #bytes;
    constructor(bytes, start = 0, end = bytes.length) {
        this.#bytes = bytes;
        this.#at = start;
        this.#end = end;
    }
    get done() {
        return this.#at >= this.#end;
    }
    uint() {
        const first = this.#next();
        if (first < 0x80)
            return first;
        const second = this.#next();
        const value = (first & 0x7f) | ((second & 0x7f) << 7);
        return second < 0x80 ? value : this.#longUint(value);
    }
    #longUint(low) {
        let value = low;
        for (let scale = 2 ** 14; scale <= 2 ** 49; scale *= 128) {
            const byte = this.#next();
            value += (byte & 0x7f) * scale;
            if (byte >= 0x80)
                continue;
            if (value > Number.MAX_SAFE_INTEGER)
                break;
            return value;
        }
        throw malformed;
    }
    uint64(bits = 64) {
        let low = 0;
        // Seven groups of 7 bits stay exact in a number, and so do the other three.
        for (let scale = 1; scale < 2 ** 49; scale *= 128) {
            const byte = this.#next();
            low += (byte & 0x7f) * scale;
            if (byte < 0x80)
                return BigInt(low);
        }
        let high = 0;
        for (let scale = 1; scale < 2 ** 21; scale *= 128) {
            const byte = this.#next();
            high += (byte & 0x7f) * scale;
            if (byte < 0x80)
                return BigInt.asUintN(bits, (BigInt(high) << 49n) + BigInt(low));
        }
        throw malformed;
    }
    bytes() {
        return this.take(this.uint());
    }
    take(length) {
        const start = this.#skip(length);
        return this.#bytes.subarray(start, this.#at);
    }
    text(likely = "") {
        const length = this.uint();
        const start = this.#skip(length);
        if (length === likely.length && this.#hasAscii(start, likely))
            return likely;
        if (length > asciiMax)
            return decodeUtf8(this.#bytes.subarray(start, this.#at));
        const units = new Array(length);
        for (let i = 0; i < length; i += 1) {
            const byte = this.#bytes[start + i] ?? 0x80;
            if (byte >= 0x80)
                return decodeUtf8(this.#bytes.subarray(start, this.#at));
            units[i] = byte;
        }
        return String.fromCharCode.apply(String, units);
    }
    message() {
        const start = this.#skip(this.uint());
        return new WireReader(this.#bytes, start, this.#at);
    }
    skip(wireType) {
        if (wireType === 2)
            return this.bytes();
        // The begin and end of a group have no value; what is between them looks like fields of the message.
        if (wireType === 0)
            this.uint64();
        else if (wireType === 1)
            this.#skip(8);
        else if (wireType === 5)
            this.#skip(4);
        return undefined;
    }
    #hasAscii(start, text) {
        for (let i = 0; i < text.length; i += 1) {
            const unit = text.charCodeAt(i);
            if (unit >= 0x80 || unit !== this.#bytes[start + i])
                return false;
        }
        return true;
    }
    #skip(length) {
        const start = this.#at;
        if (length > this.#end - start)
            throw malformed;
        this.#at = start + length;
        return start;
    }
    #next() {
        const byte = this.#bytes[this.#at];
        if (byte === undefined || this.#at >= this.#end)
            throw malformed;
        this.#at += 1;
        return byte;
    }
}
const malformed = new RangeError("the message ends too early, or has a number that is too large");
