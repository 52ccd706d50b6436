/**
 * Errors of the program that makes a call. Waiting does not cure them, so they are never taken for an outage.
 *
 * @module
 */
import { type Interceptor } from "@connectrpc/connect";
/** Tells if an error, or one of its causes, is a mistake in code. */
export declare function isProgramError(error: unknown): boolean;
/** Surrounds the interceptors of a program, to tell their own errors from those of the connection that pass through them. */
export declare function guardInterceptors(interceptors: readonly Interceptor[]): Interceptor[];
