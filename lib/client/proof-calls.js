import { loadPortableHasher } from "../hash/portable.js";
import * as chain from "./chain.js";
import { payloadOf } from "./entry.js";
import * as evidence from "./evidence.js";
import * as makeChain from "./make-chain.js";
import * as single from "./prove-entry.js";
let sharedHasher;
export async function proveEntry(client, entry, options = {}) {
    return await single.proveEntry(client, entry, { ...options, hasher: await hasherOf(options) });
}
export async function proveChain(client, entry, options = {}) {
    return await makeChain.proveChain(client, entry, { ...options, hasher: await hasherOf(options) });
}
export async function verifyEvidence(text, { payload, ...options } = {}) {
    return await evidence.verifyEvidence(text, {
        ...options,
        ...inBytes(payload),
        hasher: await hasherOf(options),
    });
}
export async function verifyChain(text, { payload, ...options } = {}) {
    return await chain.verifyChain(text, { ...options, ...inBytes(payload), hasher: await hasherOf(options) });
}
async function hasherOf({ hasher }) {
    return hasher ?? (await (sharedHasher ??= loadPortableHasher()));
}
function inBytes(payload) {
    return payload === undefined ? {} : { payload: payloadOf(payload).payload };
}
