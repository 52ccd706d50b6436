import { pause } from "../../../client/pause.js";
import { backoffMs } from "../../../core/backoff.js";
export class ChatRequestError extends Error {
    name = "ChatRequestError";
    statusCode;
    constructor(message, statusCode, options) {
        super(message, options);
        this.statusCode = statusCode;
    }
}
export class ChatApi {
    address;
    #options;
    constructor(options) {
        this.address = (options.api ?? "/api/chat").replace(/\/$/, "");
        this.#options = options;
    }
    async fields() {
        return await resolved(this.#options.body);
    }
    async call(method, path, { body, headers, signal } = {}) {
        const { fetch = globalThis.fetch, credentials = "same-origin" } = this.#options;
        const allHeaders = new Headers(await resolved(this.#options.headers));
        new Headers(headers).forEach((value, name) => allHeaders.set(name, value));
        if (body !== undefined)
            allHeaders.set("content-type", "application/json");
        const init = { method, headers: allHeaders, credentials, signal: signal ?? null };
        const response = await fetch(this.address + path, body ? { ...init, body: JSON.stringify(body) } : init).catch(unreachable);
        if (response.ok)
            return response;
        const text = await response.text().catch(() => "");
        throw new ChatRequestError(text || `The server answered with status ${response.status}.`, response.status);
    }
    async read(path) {
        return JSON.parse(await (await this.call("GET", path)).text().catch(unreachable));
    }
}
export function pathOf(id, action) {
    // An address cannot hold these, even encoded.
    if (typeof id !== "string" || /^\.{0,2}$/.test(id))
        throw new TypeError(`id is ${JSON.stringify(id)}: give the chat's id, such as crypto.randomUUID()`);
    return `/${encodeURIComponent(id)}${action === undefined ? "" : `/${action}`}`;
}
export function unreachable(cause) {
    throw new ChatRequestError("The server cannot be reached.", undefined, { cause });
}
export function isOutage(error) {
    return error instanceof ChatRequestError && [undefined, 502, 503, 504].includes(error.statusCode);
}
export async function backOff(failures, signal) {
    await pause(backoffMs({ firstMs: 250, maxMs: 3000 }, failures, Math.random), signal).catch(() => { });
}
export async function throughOutage(attempt, signal, onOutage) {
    for (let failures = 0;; await backOff(++failures, signal)) {
        signal.throwIfAborted();
        try {
            return await attempt(failures > 0);
        }
        catch (error) {
            if (!isOutage(error))
                throw error;
            onOutage();
        }
    }
}
async function resolved(value) {
    return typeof value === "function" ? await value() : value;
}
