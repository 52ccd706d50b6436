/**
 * All HTTP routes of a chat store, as one function from a request to a response.
 *
 * @module
 */

import { readFailure } from "../../../client/index.ts";
import { checkOptions, type OptionRules } from "../../../client/options.ts";
import { quote } from "../../../core/errors.ts";
import type { ChatMessage } from "../chats/index.ts";
import { ChatRefusal } from "../chats/refusal.ts";
import { fieldsOf } from "./request-body.ts";
import { type Handling, routesAt } from "./routes.ts";

export interface HandleOptions {
  /** The path below which the routes are: "/api/chat" unless given. */
  readonly api?: string;
  /** The largest body of a request: 32 MiB unless given. */
  readonly maxBodyBytes?: number;
}

const handleRules: OptionRules<HandleOptions> = { api: true, maxBodyBytes: true };

/** Throws only for wrong arguments. The page learns nothing about a failure except its kind; `onError` gets the rest. */
export async function handle<Message>(
  handling: Handling<Message>,
  options: HandleOptions = {},
): Promise<Response> {
  const { api = "/api/chat", maxBodyBytes = 32 * 2 ** 20 } = options;
  checkOptions("handle", options, handleRules);
  if (!api.startsWith("/")) throw new TypeError(`api is ${quote(api)}: give a path, such as "/api/chat"`);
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
    if (routes === undefined) throw new ChatRefusal(404, `There is no route ${quote(pathname)}.`);
    const route = Object.hasOwn(routes, request.method) ? routes[request.method] : undefined;
    const allow = Object.keys(routes).join(", ");
    if (route === undefined) return refusal(405, `This route takes ${allow}.`, { allow });
    const fields = request.method === "POST" ? await fieldsOf(request, maxBodyBytes) : {};
    return await route({
      ...(handling as unknown as Handling<ChatMessage>),
      id: decoded(id ?? ""),
      query,
      fields,
    });
  } catch (error) {
    if (error instanceof ChatRefusal) return refusal(error.status, error.message);
    if (!request.signal.aborted) onError(error);
    return isOutage(error)
      ? refusal(503, "The chats are not available at the moment. Try again.", { "retry-after": "1" })
      : refusal(500, "The server could not handle the request.");
  }
}

function segmentsOf(pathname: string, api: string): string[] {
  const [path, base] = [pathname.replace(/\/?$/, "/"), api.replace(/\/?$/, "/")];
  if (!path.startsWith(base))
    throw new ChatRefusal(404, `${quote(pathname)} is not below ${quote(api)}. Give handle the option api.`);
  return path.slice(base.length).split("/").slice(0, -1);
}

function decoded(id: string): string {
  try {
    return decodeURIComponent(id);
  } catch {
    throw new ChatRefusal(400, `The chat's id ${quote(id)} is not valid percent-encoding.`);
  }
}

/** The page repeats a request after a 503, so an error of the application's own code must not count. */
function isOutage(error: unknown): boolean {
  const { transient, code, reason } = readFailure(error);
  if (reason === "SCAN_INCOMPLETE") return true;
  if (!(error instanceof Error) || error.name !== "ConnectError") return false;
  return transient || code === "DEADLINE_EXCEEDED";
}

function refusal(status: number, text: string, headers: Record<string, string> = {}): Response {
  const type = { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" };
  return new Response(text, { status, headers: { ...type, "cache-control": "no-store", ...headers } });
}
