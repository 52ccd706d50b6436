import { keptAlive } from "./keep-alive.js";
import { liveFeed } from "./live-feed.js";
const protocolFields = new Set(["message", "messages", "parentId", "trigger", "messageId"]);
const headers = { "cache-control": "no-store" };
const routes = {
    "": { GET: json(list), POST: events(respond) },
    ID: { GET: json(({ chats, id }) => chats.state(id)), DELETE: empty(({ chats, id }) => chats.delete(id)) },
    "ID/stream": { GET: events(({ chats, id }) => chats.resume(id)) },
    "ID/live": {
        GET: events(({ chats, id, request, onError }) => liveFeed(request, (signal) => chats.followState(id, { signal }), onError)),
    },
    "ID/votes": { GET: json(({ chats, id }) => chats.votes(id)) },
    "ID/title": { POST: empty(({ chats, id, fields: { title } }) => chats.rename(id, title)) },
    "ID/vote": {
        POST: empty(({ chats, id, fields: { messageId, vote } }) => chats.vote(id, messageId, vote)),
    },
    "ID/branch": {
        POST: empty(({ chats, id, fields: { messageId, index } }) => chats.switchBranch(id, messageId, index)),
    },
    "ID/stop": { POST: json(async ({ chats, id }) => ({ stopped: await chats.stop(id) })) },
};
export function routesAt(path) {
    return Object.hasOwn(routes, path) ? routes[path] : undefined;
}
function respond({ chats, fields, generate }) {
    const further = Object.fromEntries(Object.entries(fields).filter(([name]) => !protocolFields.has(name)));
    return chats.respond(fields, (history, signal) => generate(history, signal, further));
}
function list({ chats, query }) {
    const [text, pageToken, limit] = ["text", "pageToken", "limit"].map((name) => query.get(name) || undefined);
    return chats.list({ text, pageToken, limit: limit === undefined ? undefined : Number(limit) });
}
function json(read) {
    return async (call) => Response.json(await read(call), { headers });
}
function empty(change) {
    return async (call) => {
        await change(call);
        return new Response(null, { status: 204, headers });
    };
}
function events(route) {
    return async (call) => {
        const response = await route(call);
        const { body, ok } = response;
        return ok && body !== null ? new Response(keptAlive(body), { headers: response.headers }) : response;
    };
}
