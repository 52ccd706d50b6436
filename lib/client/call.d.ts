/**
 * What all calls of the client have in common.
 *
 * @module
 */
import type { CallOptions as ConnectOptions } from "@connectrpc/connect";
export interface CallOptions {
    readonly signal?: AbortSignal;
}
/** Sends one call, again if that does no harm. */
export type SendCall = <T>(signal: AbortSignal | undefined, send: (how: ConnectOptions) => Promise<T>) => Promise<T>;
