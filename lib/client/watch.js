import { create } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { ledgerEntry } from "./entry.js";
import { reconnecting } from "./lively-stream.js";
import { beginsAgainAfter, isBehind } from "./replaced-history.js";
import { encodeResumeToken } from "../core/cursor.js";
import { hashBytes } from "../core/hasher.js";
import { WatchEventSchema, } from "../gen/converge/context/v1/context_pb.js";
const onlyNew = 2n ** 64n - 1n;
export function watch(open, contextId, options, policy, history) {
    const { signal, key = "", heartbeatMs = 15_000, verifier } = options;
    const fixed = { contextId, key, heartbeatMs, controlEvents: true, proofs: verifier !== undefined };
    let cursor = {
        sequence: options.after === "now" ? onlyNew : BigInt(options.after ?? 0n),
        token: options.resumeToken,
    };
    let caughtUp = false;
    const read = async (event) => {
        await verifier?.event(event);
        cursor = advance(cursor, event, key !== "");
        if (event.control.case === "caughtUp" && verifier === undefined)
            void learnToken();
        const item = itemOf(event, contextId);
        if (item?.kind === "reset")
            history?.onReset(item.sequence);
        if (item === undefined || (item.kind === "caught-up" && caughtUp))
            return [];
        caughtUp ||= item.kind === "caught-up";
        return [item];
    };
    const watching = {
        open: (both) => {
            verifier?.connecting();
            return open({ ...fixed, ...cursorFields(cursor) }, both);
        },
        read,
        recover: async (failure, wasConnected) => {
            // What a caller gives as a bare number at first may be a slip.
            const isKnown = wasConnected || cursor.token !== undefined;
            const sequence = isKnown ? beginsAgainAfter(failure) : undefined;
            return sequence === undefined ? [] : await read(resetEvent(sequence));
        },
        mayPass: isBehind,
        heartbeatMs,
        signal,
    };
    return reconnecting(watching, policy);
    async function learnToken() {
        const { sequence, token } = cursor;
        if (token !== undefined || sequence === 0n)
            return;
        const learnt = await history?.tokenAt(sequence, signal).catch(() => undefined);
        if (cursor.sequence === sequence && cursor.token === undefined)
            cursor = { sequence, token: learnt };
    }
}
function resetEvent(sequence) {
    return create(WatchEventSchema, { control: { case: "reset", value: { sequence } } });
}
function cursorFields({ sequence, token }) {
    return token === undefined ? { fromSequence: sequence } : { resumeToken: token };
}
function advance(cursor, event, filtered) {
    if (event.entry !== undefined) {
        checkOrder(cursor, event.entry, filtered);
        return {
            sequence: event.entry.sequence,
            token: encodeResumeToken(Number(event.entry.sequence), event.entry.contentHash),
        };
    }
    switch (event.control.case) {
        case "caughtUp":
            // Without an entry yet, this is what "now" meant: the next connection must not begin later.
            return cursor.token === undefined
                ? { sequence: event.control.value.latestSequence, token: undefined }
                : cursor;
        case "gap":
            return { sequence: event.control.value.nextSequence - 1n, token: undefined };
        case "reset":
            return { sequence: event.control.value.sequence, token: undefined };
        case "skipped": {
            const { through, contentHashes } = event.control.value;
            return {
                sequence: through,
                token: encodeResumeToken(Number(through), contentHashes.subarray(-hashBytes)),
            };
        }
        case "heartbeat":
        case "frontier":
        case undefined:
            return cursor;
    }
}
function checkOrder(cursor, entry, filtered) {
    if (cursor.sequence === onlyNew || (cursor.sequence === 0n && cursor.token !== undefined))
        return;
    const expected = cursor.sequence + 1n;
    if (entry.sequence === expected || (filtered && entry.sequence > expected))
        return;
    throw new ConnectError(`expected entry ${expected}, but ${entry.sequence} arrived`, Code.OutOfRange);
}
function itemOf(event, contextId) {
    if (event.entry !== undefined)
        return { kind: "entry", entry: ledgerEntry(event.entry, contextId) };
    switch (event.control.case) {
        case "caughtUp":
            return { kind: "caught-up", latestSequence: event.control.value.latestSequence };
        case "gap":
            return { kind: "gap", nextSequence: event.control.value.nextSequence };
        case "reset":
            return { kind: "reset", sequence: event.control.value.sequence };
        case "heartbeat":
        case "frontier":
        case "skipped":
        case undefined:
            return undefined;
    }
}
