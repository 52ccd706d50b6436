import { loadPortableHasher } from "../hash/portable.js";
import * as chain from "./chain.js";
import { payloadOf } from "./entry.js";
import * as evidence from "./evidence.js";
import * as makeChain from "./make-chain.js";
import * as single from "./prove-entry.js";
import { warnOfUnknownOptions } from "./unknown-options.js";
const proveNames = {
    hasher: true,
    unwitnessed: true,
    cosignContext: true,
    onWait: true,
    signal: true,
};
const proveChainNames = { ...proveNames, depth: true, limit: true };
const verifyNames = {
    keys: true,
    policy: true,
    acceptGeneration: true,
    requireCosignedContext: true,
    payload: true,
    hasher: true,
};
const verifyChainNames = { ...verifyNames, acceptIncomplete: true };
let sharedHasher;
export async function proveEntry(client, entry, options = {}) {
    warnOfUnknownOptions("proveEntry", options, proveNames);
    return await single.proveEntry(client, entry, { ...options, hasher: await hasherOf(options) });
}
export async function proveChain(client, entry, options = {}) {
    warnOfUnknownOptions("proveChain", options, proveChainNames);
    return await makeChain.proveChain(client, entry, { ...options, hasher: await hasherOf(options) });
}
export async function verifyEvidence(text, { payload, ...options } = {}) {
    warnOfUnknownOptions("verifyEvidence", options, verifyNames);
    return await evidence.verifyEvidence(text, {
        ...options,
        ...inBytes(payload),
        hasher: await hasherOf(options),
    });
}
export async function verifyChain(text, { payload, ...options } = {}) {
    warnOfUnknownOptions("verifyChain", options, verifyChainNames);
    return await chain.verifyChain(text, { ...options, ...inBytes(payload), hasher: await hasherOf(options) });
}
async function hasherOf({ hasher }) {
    return hasher ?? (await (sharedHasher ??= loadPortableHasher()));
}
function inBytes(payload) {
    return payload === undefined ? {} : { payload: payloadOf(payload).payload };
}
