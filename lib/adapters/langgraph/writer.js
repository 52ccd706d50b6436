import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.js";
import { KeyedSerialQueue } from "../../system/tasks/serial.js";
import { labelsMetadata } from "../labels.js";
import { idEntry, idOfEntry, isDetached, lastCheckpoints, newestAmong } from "./checkpoints.js";
import { ClearRanges } from "./clear-ranges.js";
import { checkpointKey, entryOf } from "./layout.js";
import { MissingCheckpoints } from "./lost-history.js";
import { isPruneRecord } from "./prune-record.js";
import { Recent } from "./recent.js";
import { serialize } from "./serialize.js";
import { needsParent } from "./stored.js";
import { newestUnstranded } from "./stranded.js";
import { ValuesPlan } from "./values-plan.js";
import { planWrites } from "./writes-plan.js";
const rememberedMax = 10_000;
export class CheckpointWriter {
    missing = new MissingCheckpoints();
    #outbox;
    #values;
    #onForget;
    #order = new KeyedSerialQueue();
    #clear = new ClearRanges();
    #parents = new Recent(rememberedMax);
    #newestIds = new Recent(rememberedMax);
    constructor(outbox, values, onForget = () => { }) {
        this.#onForget = onForget;
        this.#outbox = outbox;
        this.#values = values;
    }
    async put(namespace, added) {
        await this.#order.run(placeOf(namespace), async () => {
            if ((await added.fence?.allowsWrite()) === false)
                return this.forgetContents(namespace);
            this.missing.checkParent(namespace, added.parentId, added.whole);
            const parent = this.#parents.get(placeOf(namespace, added.parentId));
            const base = { parent, chains: this.#values.chains.of(namespace) };
            let outcome = await this.#append(namespace, added, parent, base);
            while (outcome === "lacks pieces")
                outcome = await this.#append(namespace, added, parent, { chains: [] });
        });
    }
    async putWrites(namespace, writes, fence) {
        if ((await fence?.allowsWrite()) === false)
            return;
        const { deltaGraphs, chains, writeBudgets } = this.#values;
        const subject = { checkpointId: writes.checkpointId };
        const base = { chains: deltaGraphs.allowsSharedValues(namespace) ? chains.of(namespace) : [] };
        const plan = await planWrites(namespace, writes, base.chains, writeBudgets);
        const { outcome } = await this.#send(namespace, { ...plan, subject, base, fence });
        if (outcome !== "lacks pieces")
            return;
        const whole = await planWrites(namespace, writes, [], writeBudgets);
        const { receipts } = await this.#outbox.send(namespace.contextId, whole.entries, subject);
        await fence?.keeps(receipts);
    }
    remember(namespace, sequence, stored, valueKeys) {
        const { checkpoint, text_versions } = stored;
        const parent = {
            sequence,
            versions: { ...checkpoint.channel_versions },
            valueKeys,
            hasTextVersions: text_versions === true,
        };
        this.#parents.set(placeOf(namespace, checkpoint.id), parent);
        this.missing.noteFound(namespace, checkpoint.id);
    }
    forget(thread) {
        this.forgetContents(thread);
        this.#parents.deleteAll(`${thread.contextId} `);
    }
    forgetContents(thread) {
        this.#values.forget(thread);
        this.#clear.forget(thread.contextId);
        this.#newestIds.deleteAll(`${thread.contextId} `);
        this.#onForget(thread);
    }
    newestId(namespace) {
        return this.#newestIds.get(placeOf(namespace));
    }
    async readNewest(namespace) {
        const known = this.newestId(namespace);
        const last = await lastCheckpoints(namespace);
        let entry = await newestAmong(namespace, last);
        if (entry !== undefined && isDetached(entry, last))
            entry = (await newestUnstranded(namespace)) ?? entry;
        const found = entry === undefined ? "" : idOfEntry(entry);
        if (known !== undefined && found < known) {
            // The thread was erased, or restored from a backup.
            this.forget(namespace);
        }
        else if (namespace.name === "" && (found === "" || found !== (known ?? found))) {
            // Another writer may have continued it after a restore.
            this.#values.chains.forget(namespace);
            this.#clear.forget(namespace.contextId);
        }
        this.#newestIds.set(placeOf(namespace), found);
        return entry;
    }
    async #append(namespace, added, parent, base) {
        const plan = new ValuesPlan(this.#values, namespace, base);
        const stored = await planCheckpoint(plan, added, parent);
        const { id } = stored.checkpoint;
        if (this.newestId(namespace) === undefined)
            await this.readNewest(namespace);
        const newest = this.newestId(namespace) ?? "";
        const facts = {
            id,
            ...(added.parentId === "" ? {} : { parent: added.parentId }),
            ...(newest > id ? { newest } : {}),
            ...labelsMetadata(added.labels),
        };
        const serialized = await serialize(namespace.serde, "the metadata of the checkpoint", stored);
        const entry = entryOf(checkpointKey(namespace), serialized, facts);
        const { own, outcome, clearFrom } = await this.#send(namespace, {
            entries: [...plan.entries, await idEntry(namespace, id, added.user), entry],
            subject: { checkpointId: id, checkpointKey: checkpointKey(namespace) },
            base,
            since: plan.since,
            fence: added.fence,
        });
        if (outcome !== "stored")
            return outcome;
        const after = parent?.sequence ?? 0n;
        if (clearFrom > after + 1n && added.parentId !== "" && needsParent(stored))
            await this.missing.checkAncestors(namespace, added.parentId, stored, { after, sequence: own.to });
        if (id > newest)
            this.#newestIds.set(placeOf(namespace), id);
        plan.acknowledge(own.to);
        this.remember(namespace, own.to, stored, plan.valueKeys);
        return outcome;
    }
    async #send(thread, call) {
        const { entries, subject, base, since, fence } = call;
        const clearEnd = this.#clear.endOf(thread.contextId);
        let isIntact = false;
        try {
            const own = await this.#outbox.send(thread.contextId, entries, subject);
            const clearFrom = this.#clear.add(thread.contextId, own);
            if ((await fence?.keeps(own.receipts, clearFrom)) === false)
                return { own, outcome: "deleted", clearFrom };
            // A sequence is given twice only after a restore, or the loss of the server's data.
            const isReused = (sequence = 0n) => own.callFrom !== undefined && own.callFrom <= sequence;
            if (isReused(clearEnd) ||
                isReused(base.parent?.sequence) ||
                base.chains.some(({ sequence }) => isReused(sequence)))
                return { own, outcome: since === undefined ? "stored" : "lacks pieces", clearFrom };
            // Between the batches of a large call, a prune may take the first values for those of a call that broke off.
            const ownValues = subject.checkpointKey !== undefined && own.from > (own.callFrom ?? own.from)
                ? own.callFrom
                : undefined;
            const outcome = await this.#outcomeOfErasures(thread, since ?? ownValues, own, clearFrom);
            isIntact = outcome === "stored";
            return { own, outcome, clearFrom };
        }
        finally {
            if (!isIntact)
                this.forgetContents(thread);
        }
    }
    async #outcomeOfErasures({ ledger, contextId }, since, own, clearFrom) {
        if (since === undefined || clearFrom <= since + 1n)
            return "stored";
        const records = await ledger.last(contextId, { key: erasureKey, after: since, limit: 1 });
        if (records.length === 0) {
            this.#clear.add(contextId, { from: since + 1n, to: own.to });
            return "stored";
        }
        for await (const record of ledger.get(contextId, { key: erasureKey, after: own.to }))
            if (deletesCall(record, own))
                return "deleted";
        return "lacks pieces";
    }
}
function deletesCall(record, { to, callFrom = to }) {
    if (!isErasureRecord(record) || isPruneRecord(record))
        return false;
    const erased = erasedRangeOf(record);
    return erased.from <= callFrom && erased.to >= to;
}
async function planCheckpoint(plan, added, parent) {
    const { whole, newVersions } = added;
    const small = [];
    const large = [];
    for (const snapshot of added.channels) {
        const { channel } = snapshot;
        const isNew = Object.hasOwn(newVersions, channel);
        if (!isNew && hasOnlyNewValues(added))
            continue;
        const hasSameVersion = !isNew && parent?.versions[channel] === whole.checkpoint.channel_versions[channel];
        if ("copy" in snapshot)
            small.push([channel, snapshot.copy]);
        else
            large.push({ ...snapshot, hasSameVersion });
    }
    await plan.addAll(large);
    const checkpoint = { ...whole.checkpoint, channel_values: Object.fromEntries(small) };
    const stored = { ...whole, checkpoint, values: Object.fromEntries(plan.named) };
    return parent?.hasTextVersions ? { ...stored, text_versions: true } : stored;
}
function hasOnlyNewValues({ whole: { metadata }, parentId, channels }) {
    const isFirstInput = parentId === "" && metadata.source === "input" && metadata.step === -1;
    return isFirstInput && !channels.some(({ channel }) => channel === "__start__");
}
function placeOf({ contextId, name }, checkpointId = "") {
    return `${contextId} ${name} ${checkpointId}`;
}
