/**
 * The token that a client sends with every call.
 *
 * @module
 */
import { type Interceptor } from "@connectrpc/connect";
/** A token, or a function that returns the current one. Undefined or empty sends none. */
export type Token = string | undefined | (() => string | undefined | Promise<string | undefined>);
/** Returns what adds the token to calls. Throws TypeError for a text that cannot be a token. */
export declare function sendToken(token: Token): Interceptor;
/** Throws UNAUTHENTICATED if the function fails, or returns something that cannot be a token. */
export declare function askForToken(token: () => unknown): Promise<string>;
