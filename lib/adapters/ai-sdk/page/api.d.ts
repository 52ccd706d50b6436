/**
 * The page's requests to the routes of `chats.handle`.
 *
 * @module
 */
type Resolvable<Value> = Value | (() => Value | PromiseLike<Value>);
type HeaderList = Headers | Record<string, string>;
export interface ChatClientOptions {
    /** The address of the routes: "/api/chat" unless given. */
    readonly api?: string;
    readonly headers?: Resolvable<HeaderList>;
    readonly credentials?: "omit" | "same-origin" | "include";
    /** Further fields of each request for an answer, such as the chosen model. */
    readonly body?: Resolvable<object>;
    readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}
/** The application's server refused a request, or did not answer. */
export declare class ChatRequestError extends Error {
    readonly name = "ChatRequestError";
    /** Undefined if no response arrived. */
    readonly statusCode: number | undefined;
    constructor(message: string, statusCode?: number, options?: {
        cause: unknown;
    });
}
export interface CallOptions {
    readonly body?: object;
    readonly headers?: HeaderList | undefined;
    readonly signal?: AbortSignal;
}
export declare class ChatApi {
    #private;
    readonly address: string;
    constructor(options: ChatClientOptions);
    fields(): Promise<object | undefined>;
    /** Throws ChatRequestError unless the response is a success. */
    call(method: string, path: string, { body, headers, signal }?: CallOptions): Promise<Response>;
    read<Value>(path: string): Promise<Value>;
}
export declare function pathOf(id: string, action?: string): string;
export declare function unreachable(cause: unknown): never;
export declare function isOutage(error: unknown): boolean;
/** Waits before the next attempt, or until the signal is aborted. */
export declare function backOff(failures: number, signal: AbortSignal): Promise<void>;
/** Repeats an attempt until the outage ends or the signal is aborted. */
export declare function throughOutage<Result>(attempt: (isRepeat: boolean) => Promise<Result>, signal: AbortSignal, onOutage: () => void): Promise<Result>;
export {};
