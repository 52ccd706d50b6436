/**
 * The token that a client sends with every call.
 *
 * @module
 */

import { Code, ConnectError, type Interceptor } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.ts";
import { asError } from "../core/errors.ts";
import { orAborted } from "../system/tasks/or-aborted.ts";

/** A token, or a function that returns the current one. Undefined or empty sends none. */
export type Token = string | undefined | (() => string | undefined | Promise<string | undefined>);

/** Returns what adds the token to calls. Throws TypeError for a text that cannot be a token. */
export function sendToken(token: Token): Interceptor {
  const fixed = typeof token === "function" ? "" : bearerText(token);
  return (next) => async (request) => {
    // The function counts towards the time of the call, and is not waited for once that has ended.
    if (typeof token === "function") request.signal.throwIfAborted();
    const text = typeof token === "function" ? await orAborted(askForToken(token), request.signal) : fixed;
    if (text !== "") request.header.set("authorization", `Bearer ${text}`);
    return await next(request);
  };
}

/** Throws UNAUTHENTICATED if the function fails, or returns something that cannot be a token. */
export async function askForToken(token: () => unknown): Promise<string> {
  try {
    return bearerText(await token());
  } catch (error) {
    const message = `the token function failed: ${asError(error).message}`;
    throw new ConnectError(message, Code.Unauthenticated, undefined, undefined, error);
  }
}
