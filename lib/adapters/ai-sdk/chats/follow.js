import { unlessRefused } from "../follow.js";
import { watchProducer } from "../watch-producer.js";
import { storeAnswer } from "./end-run.js";
export async function* changesOf(log, signal) {
    try {
        for (;;) {
            const items = watchProducer(log.ledger, log.contextId, {
                after: log.seen,
                silenceMs: () => allowedSilenceMs(log),
                signal,
            });
            let isBroken = true;
            for await (const item of items) {
                isBroken = item !== "silent";
                if (item === "silent")
                    break;
                await log.add(item);
                if (log.isOutdated)
                    break;
                yield;
            }
            if (!isBroken)
                await giveUp(log);
            if (isBroken || log.isOutdated)
                await log.read();
            yield;
        }
    }
    catch (error) {
        if (signal?.aborted !== true)
            throw error;
    }
}
function allowedSilenceMs({ history: { run } }) {
    if (run === undefined)
        return undefined;
    return Math.min(run.pauseMs, Math.max(0.4 * run.silenceMs, run.aliveAtMs + run.pauseMs - Date.now()));
}
async function giveUp(log) {
    const { history } = log;
    const { run } = history;
    if (run === undefined)
        return;
    try {
        await storeAnswer(log, run, "interrupted");
    }
    catch (error) {
        unlessRefused(error);
        history.tree.add(run, { ...run.fold.message, run: run.fold.run("interrupted") });
        history.run = undefined;
    }
}
