import { type DescMethod, type Message } from "@bufbuild/protobuf";
import { type AddressRotation } from "./addresses.js";
import type { Post, Receiver, ResponseHead } from "./node-http.js";
import type { UnaryCall } from "./unary-call.js";
export declare const streamType = "application/connect+proto";
/** A request of the Connect protocol. */
export interface Outgoing extends Pick<UnaryCall, "body" | "token" | "timeoutMs"> {
    readonly method: DescMethod;
}
interface AnswerReceiver {
    chunk(bytes: Uint8Array, head: ResponseHead): ReturnType<Receiver["chunk"]>;
    end(head: ResponseHead): void;
    fail(error: unknown): void;
}
/** Sends requests of the Connect protocol to the address that answered last. */
export declare class CallSender {
    #private;
    constructor(post: Post, addresses: AddressRotation);
    /** Sends a call in a request of its own. */
    send(call: UnaryCall): void;
    /** Returns a function that cancels the request. Never throws. */
    request({ method, body, token, timeoutMs }: Outgoing, receiver: AnswerReceiver): () => void;
}
export declare function parseAnswer({ output }: DescMethod, bytes: Uint8Array): Message;
export {};
