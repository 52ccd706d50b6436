import { Code, ConnectError } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.js";
import { asError } from "../core/errors.js";
import { orAborted } from "../system/tasks/or-aborted.js";
export function sendToken(token) {
    const fixed = typeof token === "function" ? "" : bearerText(token);
    return (next) => async (request) => {
        // The function counts towards the time of the call, and is not waited for once that has ended.
        if (typeof token === "function")
            request.signal.throwIfAborted();
        const text = typeof token === "function" ? await orAborted(askForToken(token), request.signal) : fixed;
        if (text !== "")
            request.header.set("authorization", `Bearer ${text}`);
        return await next(request);
    };
}
export async function askForToken(token) {
    try {
        return bearerText(await token());
    }
    catch (error) {
        const message = `the token function failed: ${asError(error).message}`;
        throw new ConnectError(message, Code.Unauthenticated, undefined, undefined, error);
    }
}
