import { compareWritesSortKeys, WRITES_IDX_MAP, } from "@langchain/langgraph-checkpoint";
import { entryOf, keyOf, randomName, valueOf } from "./layout.js";
import { serializeChannel } from "./serialize.js";
export async function writeEntries(namespace, { checkpointId, task, path, writes }) {
    const key = await keyOf("write", namespace, checkpointId);
    const call = `${randomName()}/${writes.length}`;
    return await Promise.all(writes.map(async ([channel, value], at) => {
        const idx = String(Object.hasOwn(WRITES_IDX_MAP, channel) ? WRITES_IDX_MAP[channel] : at);
        return entryOf(key, await serializeChannel(namespace.serde, channel, value), {
            task,
            idx,
            channel,
            path,
            call,
        });
    }));
}
export async function readWrites(namespace, checkpointId) {
    const key = await keyOf("write", namespace, checkpointId);
    const counted = new Map();
    for await (const entry of ofWholeCalls(namespace.ledger.get(namespace.contextId, { key }))) {
        const { task = "", idx = "0", path = "" } = entry.metadata;
        const place = `${idx} ${task}`;
        if (Number(idx) < 0 || !counted.has(place))
            counted.set(place, { order: [path, task, Number(idx)], entry });
    }
    const writes = [];
    for (const { order, entry } of [...counted.values()].toSorted((a, b) => compareWritesSortKeys(a.order, b.order)))
        writes.push([order[1], entry.metadata["channel"] ?? "", await valueOf(namespace, entry)]);
    return writes;
}
async function* ofWholeCalls(entries) {
    const calls = new Map();
    for await (const entry of entries) {
        const { call = "" } = entry.metadata;
        const found = calls.get(call) ?? [];
        calls.set(call, found);
        if (found.push(entry) === Number(call.split("/")[1]))
            yield* found;
    }
}
