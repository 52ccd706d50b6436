import type { DescMethodUnary, Message } from "@bufbuild/protobuf";
import type { ResponseHead } from "./node-http.js";
/** The UnaryResponse of Connect. Its headers are made when they are read, because that costs as much as the rest of a call. */
declare class LazyResponse {
    #private;
    readonly stream = false;
    readonly method: DescMethodUnary;
    readonly service: DescMethodUnary["parent"];
    readonly message: Message;
    constructor(method: DescMethodUnary, message: Message, head: ResponseHead);
    get header(): Headers;
    get trailer(): Headers;
}
/** One attempt of a call. It ends once: with its answer, an error, its signal or its deadline. */
export declare class UnaryCall {
    #private;
    readonly method: DescMethodUnary;
    readonly body: Uint8Array;
    readonly timeoutMs: number | undefined;
    readonly response: Promise<LazyResponse>;
    /** Empty for none. */
    token: string;
    isOver: boolean;
    /** Called when the signal or the deadline has ended the call. */
    onAbandoned: (() => void) | undefined;
    constructor(method: DescMethodUnary, body: Uint8Array, signal: AbortSignal | undefined, timeoutMs: number | undefined);
    answer(message: Message, head: ResponseHead): void;
    fail(error: unknown): void;
}
export {};
