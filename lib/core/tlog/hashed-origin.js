import { hex } from "../hex.js";
import { encodeUtf8 } from "../utf8.js";
import { firstGeneration, isAboveItsLog, nodeOrigin, parseNodeOrigin } from "./origin.js";
export function hashedOrigin(ledgerName, contextId, generation, hasher) {
    const hash = hasher.sha256(encodeUtf8(`converge-ledger/context-origin/v1\n${ledgerName}\n${contextId}`));
    return nodeOrigin(`${ledgerName}:context:${hex(hash)}`, generation);
}
export function parseHashedOrigin(origin) {
    const [, name, hash, suffix = ""] = /^([^:@]+):context:([0-9a-f]{64})(@\d+)?$/.exec(origin) ?? [];
    if (name === undefined || hash === undefined)
        return undefined;
    const log = parseNodeOrigin(name + suffix);
    return log && { ledgerName: log.logName, hash, generation: log.generation };
}
export function ledgerNameOf(logOrigin) {
    return /^(.+)\/[^/]+$/.exec(parseNodeOrigin(logOrigin)?.logName ?? "")?.[1];
}
export function beganAgain(generation, origin) {
    const hashed = parseHashedOrigin(origin);
    return hashed === undefined ? isAboveItsLog(generation, origin) : hashed.generation > firstGeneration;
}
