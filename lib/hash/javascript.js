import { hashBytes } from "../core/hasher.js";
import { batchHashing } from "../core/merkle/batch-hashing.js";
export function createJavaScriptHasher() {
    const single = new Sha256();
    return batchHashing({
        sha256(bytes) {
            single.update(bytes);
            return single.digest();
        },
        stream: () => new Sha256(),
    });
}
const blockBytes = 64;
const lengthOffset = blockBytes - 8;
const initialState = [
    0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
];
const roundConstants = new Int32Array([
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5, 0xd807aa98,
    0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174, 0xe49b69c1, 0xefbe4786,
    0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da, 0x983e5152, 0xa831c66d, 0xb00327c8,
    0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967, 0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13,
    0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85, 0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819,
    0xd6990624, 0xf40e3585, 0x106aa070, 0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a,
    0x5b9cca4f, 0x682e6ff3, 0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7,
    0xc67178f2,
]);
const schedule = new Int32Array(roundConstants.length);
class Sha256 {
    #state = new Int32Array(initialState);
    #rest = new Uint8Array(blockBytes);
    #length = 0;
    update(bytes) {
        const held = this.#length % blockBytes;
        this.#length += bytes.length;
        let at = 0;
        if (held > 0) {
            at = blockBytes - held;
            this.#rest.set(bytes.subarray(0, at), held);
            if (bytes.length < at)
                return;
            compress(this.#state, this.#rest, 0);
        }
        for (; at + blockBytes <= bytes.length; at += blockBytes)
            compress(this.#state, bytes, at);
        this.#rest.set(bytes.subarray(at));
    }
    digest() {
        const [state, rest] = [this.#state, this.#rest];
        const held = this.#length % blockBytes;
        rest.fill(0, held);
        rest[held] = 0x80;
        if (held >= lengthOffset) {
            compress(state, rest, 0);
            rest.fill(0);
        }
        const bits = 8 * this.#length;
        writeWord(rest, lengthOffset, Math.floor(bits / 2 ** 32));
        writeWord(rest, lengthOffset + 4, bits % 2 ** 32);
        compress(state, rest, 0);
        const hash = new Uint8Array(hashBytes);
        for (let index = 0; index < state.length; index += 1)
            writeWord(hash, 4 * index, state[index]);
        state.set(initialState);
        this.#length = 0;
        return hash;
    }
}
function compress(state, bytes, offset) {
    fillSchedule(bytes, offset);
    let a = state[0];
    let b = state[1];
    let c = state[2];
    let d = state[3];
    let e = state[4];
    let f = state[5];
    let g = state[6];
    let h = state[7];
    for (let t = 0; t < schedule.length; t += 1) {
        const sum1 = rotateRight(e, 6) ^ rotateRight(e, 11) ^ rotateRight(e, 25);
        const sum0 = rotateRight(a, 2) ^ rotateRight(a, 13) ^ rotateRight(a, 22);
        const t1 = (h + sum1 + ((e & f) ^ (~e & g)) + roundConstants[t] + schedule[t]) | 0;
        const t2 = (sum0 + ((a & b) ^ (a & c) ^ (b & c))) | 0;
        h = g;
        g = f;
        f = e;
        e = (d + t1) | 0;
        d = c;
        c = b;
        b = a;
        a = (t1 + t2) | 0;
    }
    state[0] = state[0] + a;
    state[1] = state[1] + b;
    state[2] = state[2] + c;
    state[3] = state[3] + d;
    state[4] = state[4] + e;
    state[5] = state[5] + f;
    state[6] = state[6] + g;
    state[7] = state[7] + h;
}
function fillSchedule(bytes, offset) {
    for (let t = 0; t < 16; t += 1)
        schedule[t] = readWord(bytes, offset + 4 * t);
    for (let t = 16; t < schedule.length; t += 1) {
        const x = schedule[t - 15];
        const y = schedule[t - 2];
        const sigma0 = rotateRight(x, 7) ^ rotateRight(x, 18) ^ (x >>> 3);
        const sigma1 = rotateRight(y, 17) ^ rotateRight(y, 19) ^ (y >>> 10);
        schedule[t] = (sigma1 + schedule[t - 7] + sigma0 + schedule[t - 16]) | 0;
    }
}
function rotateRight(word, bits) {
    return (word >>> bits) | (word << (32 - bits));
}
function readWord(bytes, offset) {
    let word = 0;
    for (let index = 0; index < 4; index += 1)
        word = (word << 8) | bytes[offset + index];
    return word;
}
function writeWord(bytes, offset, word) {
    for (let index = 0; index < 4; index += 1)
        bytes[offset + index] = word >>> (24 - 8 * index);
}
