import { ledgerEntry } from "../../client/entry.js";
import { CallReader } from "./call-reader.js";
import { ChannelValues } from "./channel-values.js";
import { idOfEntry } from "./checkpoints.js";
import { completeWrites } from "./early-writes.js";
import { checkHistory, checkMissing } from "./erased-history.js";
import { Recent } from "./recent.js";
import { Steps } from "./steps.js";
import { readStored } from "./stored.js";
import { writesIn } from "./writes.js";
const cachedBytesMax = 64 * 1024 * 1024;
const followedNamespacesMax = 8;
export class Histories {
    #values;
    #rereadValues = new ChannelValues();
    #cached = new Recent(cachedBytesMax, ({ size }) => size);
    #followed = new Recent(10_000);
    constructor(values) {
        this.#values = values;
    }
    async read(namespace, checkpointId, channels) {
        let steps = this.#take(cacheKey(namespace));
        for (let id = checkpointId;;) {
            if (steps === undefined || !(await steps.catchUp()))
                steps = await this.#begin(namespace);
            const target = await steps?.find(id);
            if (steps === undefined || target === undefined) {
                if (steps !== undefined && id !== "")
                    await checkMissing(namespace, steps, id, channels);
                return emptyHistories(channels);
            }
            if (target.checkpoint.sequence <= steps.end)
                return await this.#historiesOf(namespace, steps, await readLine(namespace, steps, target, channels));
            // The checkpoint has just been stored, maybe with writes of its ancestors.
            id = idOfEntry(target.checkpoint);
        }
    }
    addOwn(contextId, entries, receipts) {
        for (const key of this.#followed.get(contextId) ?? []) {
            const steps = this.#take(key);
            // A sequence that is given twice may mean a restore from a backup.
            if (steps === undefined || receipts.some(({ sequence }) => sequence <= steps.end))
                continue;
            for (const [at, entry] of entries.entries()) {
                const receipt = receipts[at];
                if (receipt?.sequence === steps.end + 1n)
                    steps.append(storedEntry(contextId, entry, receipt));
            }
            this.#cached.set(key, steps);
        }
    }
    forget(thread) {
        this.#cached.deleteAll(`${thread.contextId} `);
        this.#rereadValues.forget(thread);
    }
    #take(key) {
        const steps = this.#cached.get(key);
        this.#cached.delete(key);
        return steps;
    }
    #keep(namespace, steps) {
        const key = cacheKey(namespace);
        const others = (this.#followed.get(namespace.contextId) ?? []).filter((each) => each !== key);
        this.#followed.set(namespace.contextId, [key, ...others].slice(0, followedNamespacesMax));
        this.#cached.set(key, steps);
    }
    async #begin(namespace) {
        const [last] = await namespace.ledger.last(namespace.contextId, { limit: 1 });
        this.#rereadValues.forget(namespace);
        return last === undefined ? undefined : new Steps(namespace, last);
    }
    async #historiesOf(namespace, steps, line) {
        await checkHistory(namespace, steps, line);
        const values = (await steps.hasErasures()) ? this.#rereadValues : this.#values;
        const reader = new CallReader(namespace, values.pieces);
        const histories = emptyHistories(line.channels);
        for (const [channel, history] of Object.entries(histories)) {
            for (const { step, channels, seeded } of line.ancestors.toReversed()) {
                if (seeded.includes(channel))
                    history.seed = await readSeed(namespace, values, step, channel);
                const entries = channels.includes(channel) ? steps.writesOf(step) : [];
                if (!entries.some(({ metadata }) => metadata["channel"] === channel))
                    continue;
                for (const write of await writesIn(namespace, reader, entries, channel))
                    history.writes.push(write);
            }
        }
        await steps.trim(line.ancestors.at(-1)?.step ?? line.target);
        this.#keep(namespace, steps);
        return histories;
    }
}
export function emptyHistories(channels) {
    return Object.fromEntries(channels.map((channel) => [channel, { writes: [] }]));
}
function cacheKey({ contextId, name }) {
    return `${contextId} ${name}`;
}
async function readLine(namespace, steps, target, channels) {
    for (;;) {
        const ancestors = await ancestorsOf(namespace, steps, target, channels);
        const { replacements } = steps;
        if (ancestors.length > 0)
            await completeWrites(namespace, steps, [target, ...ancestors.map(({ step }) => step)]);
        if (steps.replacements === replacements)
            return { target, channels, ancestors };
    }
}
async function ancestorsOf(namespace, steps, target, wanted) {
    const ancestors = [];
    let channels = wanted;
    for await (const step of steps.parentsOf(target)) {
        step.channelsWithValue ??= await readChannelsWithValue(namespace, step);
        const { channelsWithValue } = step;
        ancestors.push({ step, channels, seeded: channels.filter((channel) => channelsWithValue.has(channel)) });
        channels = channels.filter((channel) => !channelsWithValue.has(channel));
        if (channels.length === 0)
            break;
    }
    return ancestors;
}
async function readChannelsWithValue(namespace, step) {
    const { checkpoint, values } = await readStored(namespace, step.checkpoint);
    return new Set([...Object.keys(checkpoint.channel_values), ...Object.keys(values)]);
}
async function readSeed(namespace, values, step, channel) {
    const stored = await readStored(namespace, step.checkpoint);
    const keys = Object.hasOwn(stored.values, channel) ? stored.values[channel] : undefined;
    if (keys === undefined)
        return stored.checkpoint.channel_values[channel];
    return (await values.readAll(namespace, { [channel]: keys })).values[channel];
}
function storedEntry(contextId, { key = "", payload, metadata }, receipt) {
    const { id, sequence, appendedAtNs, lamport, contentHash } = receipt;
    const stamp = { id, sequence, appendedAtNs, lamport, contentHash };
    const contents = {
        key,
        payload: payload instanceof Uint8Array ? payload : new Uint8Array(),
        metadata: { ...metadata },
    };
    return ledgerEntry({ $typeName: "converge.context.v1.Entry", ...stamp, ...contents }, contextId);
}
