import { readFailure } from "../../../client/index.js";
import { checkOptions } from "../../../client/options.js";
import { quote } from "../../../core/errors.js";
import { ChatRefusal } from "../chats/refusal.js";
import { fieldsOf } from "./request-body.js";
import { routesAt } from "./routes.js";
const handleRules = { api: true, maxBodyBytes: true };
export async function handle(handling, options = {}) {
    const { api = "/api/chat", maxBodyBytes = 32 * 2 ** 20 } = options;
    checkOptions("handle", options, handleRules);
    if (!api.startsWith("/"))
        throw new TypeError(`api is ${quote(api)}: give a path, such as "/api/chat"`);
    if (!Number.isSafeInteger(maxBodyBytes) || maxBodyBytes < 1)
        throw new RangeError(`maxBodyBytes is ${maxBodyBytes}: give a whole number of at least 1`);
    const { request, generate, onError } = handling;
    if (typeof generate !== "function")
        throw new TypeError("handle needs a function: give (history, signal) => streamText({ … })");
    if (typeof request?.headers?.get !== "function")
        throw new TypeError("handle needs the Request of fetch, such as context.req.raw of Hono");
    try {
        const { pathname, searchParams: query } = new URL(request.url);
        const [id, ...action] = segmentsOf(pathname, api);
        const routes = routesAt(id === undefined ? "" : ["ID", ...action].join("/"));
        if (routes === undefined)
            throw new ChatRefusal(404, `There is no route ${quote(pathname)}.`);
        const route = Object.hasOwn(routes, request.method) ? routes[request.method] : undefined;
        const allow = Object.keys(routes).join(", ");
        if (route === undefined)
            return refusal(405, `This route takes ${allow}.`, { allow });
        const fields = request.method === "POST" ? await fieldsOf(request, maxBodyBytes) : {};
        return await route({
            ...handling,
            id: decoded(id ?? ""),
            query,
            fields,
        });
    }
    catch (error) {
        if (error instanceof ChatRefusal)
            return refusal(error.status, error.message);
        if (!request.signal.aborted)
            onError(error);
        return isOutage(error)
            ? refusal(503, "The chats are not available at the moment. Try again.", { "retry-after": "1" })
            : refusal(500, "The server could not handle the request.");
    }
}
function segmentsOf(pathname, api) {
    const [path, base] = [pathname.replace(/\/?$/, "/"), api.replace(/\/?$/, "/")];
    if (!path.startsWith(base))
        throw new ChatRefusal(404, `${quote(pathname)} is not below ${quote(api)}. Give handle the option api.`);
    return path.slice(base.length).split("/").slice(0, -1);
}
function decoded(id) {
    try {
        return decodeURIComponent(id);
    }
    catch {
        throw new ChatRefusal(400, `The chat's id ${quote(id)} is not valid percent-encoding.`);
    }
}
function isOutage(error) {
    const { transient, code, reason } = readFailure(error);
    if (reason === "SCAN_INCOMPLETE")
        return true;
    if (!(error instanceof Error) || error.name !== "ConnectError")
        return false;
    return transient || code === "DEADLINE_EXCEEDED";
}
function refusal(status, text, headers = {}) {
    const type = { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" };
    return new Response(text, { status, headers: { ...type, "cache-control": "no-store", ...headers } });
}
