/**
 * The token that a client sends with every call.
 *
 * @module
 */
import { Code, ConnectError } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.js";
import { asError } from "../core/errors.js";
/** Returns what adds the token to calls. Throws TypeError for a text that cannot be a token. */
export function sendToken(token) {
    const fixed = typeof token === "function" ? "" : bearerText(token);
    return (next) => async (request) => {
        const text = typeof token === "function" ? await ask(token, request.signal) : fixed;
        if (text !== "")
            request.header.set("authorization", `Bearer ${text}`);
        return await next(request);
    };
}
/** The function counts towards the time of the call, and is not waited for once that has ended. */
async function ask(token, signal) {
    signal.throwIfAborted();
    let end = () => { };
    const ended = new Promise((resolve) => {
        end = resolve;
    });
    signal.addEventListener("abort", end);
    try {
        const text = await Promise.race([askForToken(token), ended]);
        signal.throwIfAborted();
        return text ?? "";
    }
    finally {
        signal.removeEventListener("abort", end);
    }
}
/** Throws UNAUTHENTICATED if the function fails, or returns something that cannot be a token. */
export async function askForToken(token) {
    try {
        return bearerText(await token());
    }
    catch (error) {
        const message = `the token function failed: ${asError(error).message}`;
        throw new ConnectError(message, Code.Unauthenticated, undefined, undefined, error);
    }
}
