import { Code, ConnectError } from "@connectrpc/connect";
import { bearerText } from "../core/bearer-text.js";
import { asError } from "../core/errors.js";
export function sendToken(token) {
    const fixed = typeof token === "function" ? "" : bearerText(token);
    return (next) => async (request) => {
        const text = typeof token === "function" ? await ask(token, request.signal) : fixed;
        if (text !== "")
            request.header.set("authorization", `Bearer ${text}`);
        return await next(request);
    };
}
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
export async function askForToken(token) {
    try {
        return bearerText(await token());
    }
    catch (error) {
        const message = `the token function failed: ${asError(error).message}`;
        throw new ConnectError(message, Code.Unauthenticated, undefined, undefined, error);
    }
}
