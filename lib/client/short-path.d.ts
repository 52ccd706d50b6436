/**
 * Unary calls and watches without fetch and without the transport of Connect, which cost several times as much as the request.
 *
 * @module
 */
import { type Transport } from "@connectrpc/connect";
import type { CallSender } from "./call-sender.js";
import { type Token } from "./token.js";
export interface ShortPathParts {
    readonly sender: CallSender;
    readonly token: Token;
    /** Asked for every call. */
    readonly isUsable: () => boolean;
    /** Runs a task at the end of the turn of the event loop. */
    readonly schedule: (task: () => void) => void;
}
/** Returns a transport that leaves other streams, and calls with headers of their own, to `general`. */
export declare function withShortPath(general: Transport, { sender, token, isUsable, schedule }: ShortPathParts): Transport;
