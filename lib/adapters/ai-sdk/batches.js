import { atMost } from "./at-most.js";
import { chunkOf } from "./chunks.js";
const batchLengthMax = 256 * 1024;
export async function* batchesOf(read, { flushMs, idleMs }) {
    let reading;
    let isDone = false;
    const fill = async (batch) => {
        let dueAt = performance.now() + idleMs;
        for (let length = 0; length < batchLengthMax && performance.now() < dueAt;) {
            reading ??= read();
            const next = await atMost(Math.max(0, dueAt - performance.now()), reading);
            isDone = next?.done === true;
            if (next === undefined || next.done)
                return;
            reading = undefined;
            if (typeof next.value !== "string")
                throw new TypeError("the stream has a chunk that is not text: pipe objects through JsonToSseTransformStream, and bytes through TextDecoderStream");
            if (batch.length === 0)
                dueAt = performance.now() + flushMs;
            batch.push(chunkOf(next.value));
            length += next.value.length;
        }
    };
    for (;;) {
        const batch = [];
        try {
            await fill(batch);
        }
        catch (error) {
            if (batch.length > 0)
                yield batch;
            throw error;
        }
        if (batch.length > 0 || !isDone)
            yield batch;
        if (isDone)
            return;
    }
}
