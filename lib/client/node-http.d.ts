/**
 * POST over the sockets of `node:net` and `node:tls`, with the time limits of fetch. Idle connections do not keep the program running.
 *
 * @module
 */
import type { LoadModule } from "./node-modules.js";
export interface HttpRequest {
    readonly url: string;
    /** Names and values in turn. */
    readonly headers: readonly string[];
    readonly body: Uint8Array;
}
export interface ResponseHead {
    readonly status: number;
    readonly contentType: string | undefined;
    /** Names and values in turn. */
    readonly rawHeaders: readonly string[];
}
/** Gets the head, the decompressed chunks and the end of a response, or at any point one failure. */
export interface Receiver {
    head(head: ResponseHead): void;
    /** If it returns a promise, the connection is not read until then. */
    chunk(bytes: Uint8Array): void | Promise<void>;
    end(): void;
    fail(error: unknown): void;
}
/** Sends a request, and returns a function that cancels it. The receiver is not called after that. */
export type Post = (request: HttpRequest, receiver: Receiver) => () => void;
export declare function nodePost(load: LoadModule): Post;
