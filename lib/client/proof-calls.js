import { loadPortableHasher } from "../hash/portable.js";
import * as chain from "./chain.js";
import { payloadOf } from "./entry.js";
import * as evidence from "./evidence.js";
import * as makeChain from "./make-chain.js";
import * as single from "./prove-entry.js";
import { callback, checkOptions, flag, object, signal } from "./options.js";
const proveRules = {
    hasher: object,
    unwitnessed: flag,
    cosignContext: flag,
    onWait: callback,
    signal,
};
const proveChainRules = { ...proveRules, depth: true, limit: true };
const verifyRules = {
    keys: true,
    policy: true,
    acceptGeneration: true,
    requireCosignedContext: flag,
    payload: true,
    hasher: object,
};
const verifyChainRules = { ...verifyRules, acceptIncomplete: flag };
let sharedHasher;
export async function proveEntry(client, entry, options = {}) {
    checkOptions("proveEntry", options, proveRules);
    return await single.proveEntry(client, entry, { ...options, hasher: await hasherOf(options) });
}
export async function proveChain(client, entry, options = {}) {
    checkOptions("proveChain", options, proveChainRules);
    return await makeChain.proveChain(client, entry, { ...options, hasher: await hasherOf(options) });
}
export async function verifyEvidence(text, options = {}) {
    checkOptions("verifyEvidence", options, verifyRules);
    const { payload, ...rules } = options;
    return await evidence.verifyEvidence(text, {
        ...rules,
        ...inBytes(payload),
        hasher: await hasherOf(options),
    });
}
export async function verifyChain(text, options = {}) {
    checkOptions("verifyChain", options, verifyChainRules);
    const { payload, ...rules } = options;
    return await chain.verifyChain(text, { ...rules, ...inBytes(payload), hasher: await hasherOf(options) });
}
async function hasherOf({ hasher }) {
    return hasher ?? (await (sharedHasher ??= loadPortableHasher()));
}
function inBytes(payload) {
    return payload === undefined ? {} : { payload: payloadOf(payload).payload };
}
