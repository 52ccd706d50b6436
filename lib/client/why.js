import { referenceText } from "../core/causes.js";
import { readableMark } from "../core/erasure.js";
import { quote } from "../core/errors.js";
import { hex } from "../core/hex.js";
import { limits } from "../core/limits.js";
import { refused } from "../core/reasons.js";
import { sameBytes } from "../core/same-bytes.js";
import { LinkState as LinkStateMessage, } from "../gen/converge/ledger/v1/causes_pb.js";
import { readReference } from "./causes.js";
import { withJsonNumbers } from "./entry.js";
const states = {
    [LinkStateMessage.STORED]: "stored",
    [LinkStateMessage.ERASED]: "erased",
    [LinkStateMessage.FORBIDDEN]: "forbidden",
    [LinkStateMessage.MISSING]: "missing",
    [LinkStateMessage.DIFFERS]: "differs",
};
export async function why(reference, options, send) {
    const named = readReference(reference, "the entry");
    const { entries, gaps, depth, limit } = await send({
        contextId: named.contextId,
        sequence: BigInt(named.sequence),
        effects: options.effects ?? false,
        inferred: options.inferred ?? false,
        depth: boundOf("depth", options.depth, limits.walkDepthMax),
        limit: boundOf("limit", options.limit, limits.walkEntriesMax),
    });
    const [first] = entries;
    if (first && named.contentHash && !sameBytes(first.contentHash, named.contentHash))
        throw refused("CAUSE_DIFFERS", `the entry ${quote(referenceText(named))} has another hash`);
    return {
        entries: entries.map(linkedEntry),
        complete: gaps.length === 0,
        gaps,
        depth,
        limit,
    };
}
function boundOf(name, value, max) {
    if (value === undefined || (Number.isInteger(value) && value >= 1 && value <= max))
        return value ?? 0;
    throw new RangeError(`${name} is ${String(value)}: give a whole number from 1 to ${max}`);
}
function linkedEntry(message) {
    const { contextId, sequence, depth, links, more, key, appendedAtNs, by, excerpt, erased } = message;
    const isRead = appendedAtNs > 0n;
    return withJsonNumbers({
        context: contextId,
        sequence,
        state: states[message.state] ?? "unavailable",
        depth,
        links,
        ...(message.inferred.length > 0 && { inferred: message.inferred }),
        more,
        key,
        time: isRead ? new Date(Number((message.messageTimeNs || appendedAtNs) / 1000000n)) : undefined,
        lamport: isRead ? message.lamport : undefined,
        by,
        excerpt,
        ...(message.role !== "" && { role: message.role, text: message.text }),
        hash: hex(message.contentHash),
        erased: erased && readableMark(erased),
    });
}
