import type { ResponseHead } from "./node-http.js";
import type { NodeBytes } from "./node-modules.js";
interface ResponseParts {
    head(head: ResponseHead): void;
    chunk(bytes: Uint8Array): void;
}
/** Reads one response of HTTP/1.1. */
export declare class ResponseParser {
    #private;
    /** The next part of the response. An `unbounded` body ends with its connection. */
    part: "head" | "body" | "unbounded" | "size" | "chunk" | "trailer" | "end";
    /** True if the connection may carry another request after this response. */
    keepsAlive: boolean;
    constructor(receiver: ResponseParts);
    /** Throws Error for bytes that are not HTTP. */
    read(bytes: NodeBytes): void;
}
/** Joins the values of a repeated header, as fetch does. `name` is in lower case. */
export declare function headerOf(rawHeaders: readonly string[], name: string): string | undefined;
export {};
