/**
 * All HTTP routes of a chat store, as one function from a request to a response.
 *
 * @module
 */
import { type Handling } from "./routes.js";
export interface HandleOptions {
    /** The path below which the routes are: "/api/chat" unless given. */
    readonly api?: string;
    /** The largest body of a request: 32 MiB unless given. */
    readonly maxBodyBytes?: number;
}
/** Throws only for wrong arguments. The page learns nothing about a failure except its kind; `onError` gets the rest. */
export declare function handle<Message>(handling: Handling<Message>, options?: HandleOptions): Promise<Response>;
