import { create } from "@bufbuild/protobuf";
import { ConnectError } from "@connectrpc/connect";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.js";
import { ledgerEntry } from "./entry.js";
import { readFailure } from "./failure.js";
import { livelyStream } from "./lively-stream.js";
import { failoverOf, isEnough, waitBefore } from "./retry.js";
import { selectionMessage, stepsMember } from "./selection.js";
const silenceMs = 60_000;
const resumeMs = 30_000;
export async function* scan(ledger, options, policy) {
    const { signal, keepParts = false, onGap } = options;
    const request = {
        selection: selectionMessage(options),
        keepParts,
        allowGaps: onGap !== undefined,
        resumeToken: "",
    };
    const tell = gapTeller(options);
    const resuming = { ...policy, attemptsMax: Infinity, retryMs: policy.retryMs ?? resumeMs };
    let bounds = policy;
    let failover = failoverOf(policy);
    let failingSinceMs = performance.now();
    for (let attempts = 1;; attempts += 1) {
        const { resumeToken: begunAt } = request;
        try {
            for await (const { entries, gaps, resumeToken } of livelyStream((cut) => ledger.scanEntries(request, { signal: cut }), silenceMs, signal, failover)) {
                tell(gaps);
                for (const { contextId, entry = create(EntrySchema), steps } of entries)
                    yield { contextId, entry: ledgerEntry(entry, contextId), ...stepsMember(steps) };
                request.resumeToken = resumeToken;
            }
            return;
        }
        catch (error) {
            signal?.throwIfAborted();
            if (!(error instanceof ConnectError))
                throw error;
            const failure = readFailure(error);
            const gotFurther = request.resumeToken !== begunAt;
            if (gotFurther)
                [attempts, failingSinceMs, bounds] = [1, performance.now(), resuming];
            if (gotFurther)
                failover = failoverOf(bounds);
            else if (failover?.movesOn(failure) === true) {
                policy.onRetry(failure, 0);
                continue;
            }
            const mayRenew = gotFurther && policy.renewsToken === true && failure.code === "UNAUTHENTICATED";
            // A proxy may end a broken answer as if it were whole.
            const isCutShort = failure.message.includes("incomplete envelope");
            if (!(failure.transient || mayRenew || isCutShort) ||
                isEnough(bounds, failure, attempts, failingSinceMs))
                throw error;
            await waitBefore(policy, signal, failure, attempts);
        }
    }
}
export function gapTeller({ onGap }) {
    const told = new Set();
    return (gaps) => {
        for (const gap of gaps) {
            if (!told.has(gap))
                onGap?.(gap);
            told.add(gap);
        }
    };
}
