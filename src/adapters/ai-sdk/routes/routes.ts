/**
 * The call of the store that each route makes. The store checks the values.
 *
 * @module
 */

import type { Generated } from "../chats/answer-events.ts";
import type { ChatMessage, ChatStore } from "../chats/index.ts";
import { keptAlive } from "./keep-alive.ts";
import { liveFeed } from "./live-feed.ts";
import type { Fields } from "./request-body.ts";

/** `fields` has the chat's `id` and the further fields of the request's body, as the page sent them. */
export type GenerateWithFields<Message = ChatMessage> = (
  history: Message[],
  signal: AbortSignal,
  fields: Fields,
) => Generated | PromiseLike<Generated>;

export interface Handling<Message> {
  readonly chats: ChatStore<Message>;
  readonly request: Request;
  readonly generate: GenerateWithFields<Message>;
  readonly onError: (error: unknown) => void;
}

interface Call extends Handling<ChatMessage> {
  /** The chat's id in the path. */
  readonly id: string;
  readonly query: URLSearchParams;
  /** Of the body. */
  readonly fields: Fields;
}

type Route = (call: Call) => Promise<Response>;

const protocolFields = new Set(["message", "messages", "parentId", "trigger", "messageId"]);
const headers = { "cache-control": "no-store" };

/** By path and method. */
const routes: Readonly<Record<string, Readonly<Record<string, Route>>>> = {
  "": { GET: json(list), POST: events(respond) },
  ID: { GET: json(({ chats, id }) => chats.state(id)), DELETE: empty(({ chats, id }) => chats.delete(id)) },
  "ID/stream": { GET: events(({ chats, id }) => chats.resume(id)) },
  "ID/live": {
    GET: events(({ chats, id, request, onError }) =>
      liveFeed(request, (signal) => chats.followState(id, { signal }), onError),
    ),
  },
  "ID/votes": { GET: json(({ chats, id }) => chats.votes(id)) },
  "ID/title": { POST: empty(({ chats, id, fields: { title } }) => chats.rename(id, title as string)) },
  "ID/vote": {
    POST: empty(({ chats, id, fields: { messageId, vote } }) =>
      chats.vote(id, messageId as string, vote as "up" | "down" | null),
    ),
  },
  "ID/branch": {
    POST: empty(({ chats, id, fields: { messageId, index } }) =>
      chats.switchBranch(id, messageId as string, index as number),
    ),
  },
  "ID/stop": { POST: json(async ({ chats, id }) => ({ stopped: await chats.stop(id) })) },
};

export function routesAt(path: string): Readonly<Record<string, Route>> | undefined {
  return Object.hasOwn(routes, path) ? routes[path] : undefined;
}

function respond({ chats, fields, generate }: Call): Promise<Response> {
  const further = Object.fromEntries(Object.entries(fields).filter(([name]) => !protocolFields.has(name)));
  return chats.respond(fields, (history, signal) => generate(history, signal, further));
}

function list({ chats, query }: Call): Promise<unknown> {
  const [text, pageToken, limit] = ["text", "pageToken", "limit"].map((name) => query.get(name) || undefined);
  return chats.list({ text, pageToken, limit: limit === undefined ? undefined : Number(limit) });
}

function json(read: (call: Call) => Promise<unknown>): Route {
  return async (call) => Response.json(await read(call), { headers });
}

function empty(change: (call: Call) => Promise<unknown>): Route {
  return async (call) => {
    await change(call);
    return new Response(null, { status: 204, headers });
  };
}

function events(route: Route): Route {
  return async (call) => {
    const response = await route(call);
    const { body, ok } = response;
    return ok && body !== null ? new Response(keptAlive(body), { headers: response.headers }) : response;
  };
}
