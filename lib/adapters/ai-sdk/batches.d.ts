import { type Chunk } from "./chunks.js";
/** Yields the chunks of a source in batches, and an empty batch after `idleMs` without any. An error comes after the chunks before it. */
export declare function batchesOf(read: () => Promise<{
    done: boolean;
    value?: unknown;
}>, idleMs: number): AsyncGenerator<Chunk[], void>;
