/**
 * The token that a client sends with every call.
 *
 * @module
 */

import { Code, ConnectError, type Interceptor } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.ts";
import { asError } from "../core/errors.ts";

/** A token, or a function that returns the current one. Undefined or empty sends none. */
export type Token = string | undefined | (() => string | undefined | Promise<string | undefined>);

/** Returns what adds the token to calls. Throws TypeError for a text that cannot be a token. */
export function sendToken(token: Token): Interceptor {
  const fixed = typeof token === "function" ? "" : bearerText(token);
  return (next) => async (request) => {
    const text = typeof token === "function" ? await ask(token, request.signal) : fixed;
    if (text !== "") request.header.set("authorization", `Bearer ${text}`);
    return await next(request);
  };
}

/** The function counts towards the time of the call, and is not waited for once that has ended. */
async function ask(token: () => unknown, signal: AbortSignal): Promise<string> {
  signal.throwIfAborted();
  let end = (): void => {};
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  signal.addEventListener("abort", end);
  try {
    const given = await Promise.race([token(), ended]);
    signal.throwIfAborted();
    return bearerText(given);
  } catch (error) {
    signal.throwIfAborted();
    const message = `the token function failed: ${asError(error).message}`;
    throw new ConnectError(message, Code.Unauthenticated, undefined, undefined, error);
  } finally {
    signal.removeEventListener("abort", end);
  }
}
