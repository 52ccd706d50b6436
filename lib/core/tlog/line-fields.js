import { base64, unbase64 } from "../base64.js";
import { parseReference } from "../causes.js";
import { quote } from "../errors.js";
import { hashBytes, unpackHashes } from "../hasher.js";
import { unhex } from "../hex.js";
import { limits } from "../limits.js";
import { textIfUtf8 } from "../utf8.js";
import { parseDecimal } from "./checkpoint.js";
import { unescapeContextId } from "./origin.js";
const emptyField = "-";
export function bytesField(bytes) {
    if (bytes.length === 0)
        return emptyField;
    // Far faster for megabytes, but not every runtime has it yet.
    const native = bytes.toBase64;
    return native === undefined ? base64(bytes) : native.call(bytes);
}
export class LineFields {
    kind;
    #rest;
    #lineNumber;
    #malformed;
    constructor(line, lineNumber, malformed) {
        // One more than the longest line has.
        [this.kind, ...this.#rest] = line.split(" ", 6);
        this.#lineNumber = lineNumber;
        this.#malformed = malformed;
    }
    bytes() {
        return this.#next("base64", bytesOf);
    }
    text() {
        return this.#next("base64 of text", (word) => {
            const bytes = bytesOf(word);
            return bytes && textIfUtf8(bytes);
        });
    }
    path() {
        return this.#next(`base64 of at most ${limits.proofHashesMax} hashes`, (word) => {
            const bytes = bytesOf(word);
            const count = (bytes?.length ?? NaN) / hashBytes;
            return bytes && Number.isInteger(count) && count <= limits.proofHashesMax
                ? unpackHashes(bytes)
                : undefined;
        });
    }
    number() {
        return this.#next("a sequence", parseDecimal);
    }
    reference() {
        return this.#next("CONTEXT@SEQUENCE", (word) => {
            const escaped = word.length <= 3 * limits.recordBytesMax ? parseReference(word) : undefined;
            const contextId = escaped && unescapeContextId(escaped.contextId);
            return escaped && contextId !== undefined ? { contextId, sequence: escaped.sequence } : undefined;
        });
    }
    hash() {
        return this.#next("a hash", (word) => (/^[0-9a-f]{64}$/.test(word) ? unhex(word) : undefined));
    }
    oneOf(words) {
        return this.#next(`one of ${words.join(", ")}`, (word) => words.find((each) => each === word));
    }
    end() {
        if (this.#rest.length > 0)
            throw this.#malformed(`has too many fields on line ${this.#lineNumber}`);
    }
    #next(expected, parse) {
        const word = this.#rest.shift() ?? "";
        const value = word === "" ? undefined : parse(word);
        if (value === undefined)
            throw this.#malformed(`has ${quote(word)} on line ${this.#lineNumber}, not ${expected}`);
        return value;
    }
}
function bytesOf(word) {
    return word === emptyField ? new Uint8Array(0) : unbase64(word);
}
