import { isBrokenValueText } from "../../core/parsed-sentences.js";
import { readFailure, } from "../../client/index.js";
import { jsonText } from "../../client/json-text.js";
import { parseUnrounded } from "../../client/long-numbers.js";
import { parseObject } from "../json.js";
import { nameOf } from "../names.js";
const lineKeyPrefix = "line:";
const uuidLengthMax = 96;
const retriedIds = new WeakMap();
export function isLine({ key }) {
    return key.startsWith(lineKeyPrefix);
}
export async function readObject(ledger, contextId, entry) {
    try {
        return parseObject(await ledger.read(contextId, entry).bytes(), parseUnrounded);
    }
    catch (error) {
        if (error instanceof SyntaxError || isBrokenValueText(readFailure(error).message))
            return undefined;
        throw error;
    }
}
export async function readLine(ledger, contextId, entry) {
    return (await readObject(ledger, contextId, entry));
}
export async function appendLines(ledger, contextId, lines, metadata, generation) {
    const drawnIds = new Map();
    const draw = (line) => {
        const id = drawnIds.get(line) ?? retriedIds.get(line) ?? crypto.randomUUID();
        drawnIds.set(line, id);
        retriedIds.delete(line);
        return id;
    };
    const values = new Map();
    for (const [at, line] of lines.entries()) {
        const { type, uuid } = line;
        const id = typeof uuid === "string" && uuid !== "" ? await nameOf(uuid, uuidLengthMax) : `${draw(line)}:${at}`;
        const key = lineKeyPrefix + (typeof type === "string" ? await nameOf(type) : "");
        if (!values.has(id))
            values.set(id, {
                key,
                payload: jsonText(line, `entries[${at}]`),
                metadata,
                idempotencyKey: `${generation}:${id}`,
            });
    }
    try {
        return await putNew(ledger, contextId, [...values.values()]);
    }
    catch (error) {
        for (const [line, id] of drawnIds)
            retriedIds.set(line, id);
        throw error;
    }
}
async function putNew(ledger, contextId, values) {
    try {
        return await ledger.putBatch(contextId, values);
    }
    catch (error) {
        if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED")
            throw error;
        if (values.length === 1)
            return [];
        const half = values.length >> 1;
        const first = await putNew(ledger, contextId, values.slice(0, half));
        return [...first, ...(await putNew(ledger, contextId, values.slice(half)))];
    }
}
