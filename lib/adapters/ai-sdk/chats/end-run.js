import { MessageFold } from "../../../core/ui-message/fold.js";
import { labelsMetadataName } from "../../labels.js";
import { userMetadataName } from "../../user.js";
import { atMost } from "../at-most.js";
import { keys, placeMetadata, versionOf } from "./layout.js";
import { withheldParts } from "./withheld-parts.js";
const stopWaitMs = 2000;
export function storeAnswer(log, run, ending, lastBatch) {
    const fold = new MessageFold(run.continued?.message ?? run.fold.message.id);
    for (const event of [...run.events, ...(lastBatch?.value ?? [])])
        fold.add(event);
    const ofTurn = Object.entries(run.metadata).filter(([name]) => name === userMetadataName || name === labelsMetadataName);
    const withheld = [...withheldParts(log.history.tree, run.continued?.node ?? run.parent)];
    const record = { ...fold.run(ending), ...(withheld.length > 0 && { withheld }) };
    const answer = {
        key: keys.message,
        metadata: { ...Object.fromEntries(ofTurn), ...placeMetadata(run), start: String(run.start) },
        value: { ...versionOf(fold.message, run.continued?.message), run: record },
    };
    return log.claim(lastBatch === undefined ? [answer] : [lastBatch, answer]);
}
export async function stopRun(log, { start }) {
    const isOpen = () => log.history.run?.start === start;
    await log.append({ key: keys.stop, metadata: { start: String(start) }, value: {} });
    if (isOpen())
        await untilEnd(log, isOpen);
    // The last batches may have arrived while the watch connected.
    if (isOpen())
        await log.catchUp();
    // Erased events must not come back in the answer.
    if (isOpen() && log.isOutdated)
        await log.read();
    const { run } = log.history;
    if (run?.start !== start)
        return;
    const isDead = (run.stopAtMs ?? 0) - run.aliveAtMs > run.pauseMs;
    await storeAnswer(log, run, isDead ? "interrupted" : "stopped");
}
async function untilEnd(log, isOpen) {
    const left = new AbortController();
    const items = log.watch({ signal: left.signal });
    const dueAt = performance.now() + stopWaitMs;
    try {
        while (isOpen()) {
            const item = (await atMost(Math.max(0, dueAt - performance.now()), items.next()))?.value;
            if (item?.kind === "entry")
                await log.add(item.entry);
            else if (item?.kind !== "caught-up")
                return;
        }
    }
    finally {
        left.abort();
    }
}
