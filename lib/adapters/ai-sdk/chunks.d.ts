/** A piece of a stream as it is stored: the JSON object of a server-sent event, or any other text unchanged. */
export type Chunk = string | Readonly<Record<string, unknown>>;
/** The last event of every stream of the AI SDK. */
export declare const doneEvent = "data: [DONE]\n\n";
export declare function textOf(chunk: Chunk): string;
/** `textOf` gives exactly this text back. */
export declare function chunkOf(text: string): Chunk;
