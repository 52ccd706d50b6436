/**
 * The errors of responses that came without fetch. They are the same as those of the transport of Connect.
 *
 * @module
 */
import { ConnectError } from "@connectrpc/connect";
import type { Status } from "../gen/google/rpc/status_pb.js";
import type { ResponseHead } from "./node-http.js";
export declare function headersOf({ rawHeaders }: ResponseHead): Headers;
/** Returns undefined if the body is the message of a unary call. */
export declare function responseError(head: ResponseHead, body: Uint8Array): unknown;
/** Returns the error that a message of a stream carries. */
export declare function statusError({ code, message, details }: Status): ConnectError;
