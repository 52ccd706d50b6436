/** The JSON object of a server-sent event. */
export type ChunkEvent = Readonly<Record<string, unknown>>;
/** A piece of a stream as it is stored: the JSON object of a server-sent event, or any other text unchanged. */
export type Chunk = string | ChunkEvent;
/** The last event of every stream of the AI SDK. */
export declare const doneEvent = "data: [DONE]\n\n";
export declare function isStartEvent(chunk: Chunk): chunk is ChunkEvent;
export declare function textOf(chunk: Chunk): string;
/** `textOf` gives exactly this text back. */
export declare function chunkOf(text: string): Chunk;
