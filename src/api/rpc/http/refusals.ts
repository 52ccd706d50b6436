/**
 * Requests that no handler takes. Each is told what is wrong and what to send instead, in the protocol of its caller.
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import { errorToJsonBytes } from "@connectrpc/connect/protocol-connect";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { challenge, toConnectError } from "../connect-error.ts";
import { errorTrailers } from "../grpc/grpc-answer.ts";
import { endFrame } from "./fast-fetch.ts";

export const plainText = { "content-type": "text/plain; charset=utf-8", "cache-control": "no-store" };
const pagePath = /^\/(?:healthz|readyz|metrics|console\/.*|v1\/(?:contexts\/.+\/)?watch|tlog\/.*)$/;
export const rpcPath = /^\/[\w.]+\/\w+$/;

/** Answers with an HTTP status and the words of an error: in headers for gRPC and gRPC-Web, as JSON for Connect, else as text. */
export function refusal(request: Request, status: number, error: unknown): Response {
  const told = toConnectError(error);
  const type = (request.headers.get("content-type") ?? "").toLowerCase();
  if (type.startsWith("application/grpc")) {
    // In an answer with another HTTP status clients do not look for words.
    return new Response(null, { headers: { ...errorTrailers(told), "content-type": type } });
  }
  if (type.startsWith("application/connect+")) {
    return new Response(endFrame(told), { headers: { "content-type": type } });
  }
  const pathname = rawPath(request.url);
  if (!rpcPath.test(pathname) && !/^application\/(json|proto|connect)/.test(type))
    return new Response(`${told.rawMessage}\n`, { status, headers: { ...plainText, ...challenge(status) } });
  return new Response(errorToJsonBytes(told, undefined), {
    status,
    headers: { "content-type": "application/json", "cache-control": "no-store", ...challenge(status) },
  });
}

/** Refuses a gRPC call: HTTP servers cannot send the trailers that tell its outcome, so it would be carried out and reported as failed. */
export function refuseGrpc(request: Request, grpcPort: number | undefined): Response {
  const where = grpcPort === undefined ? "the port of --grpc, 50051 by default" : `port ${grpcPort}`;
  const error = refused("GRPC_ON_HTTP_PORT", "this is the port for HTTP, which does not speak gRPC", {
    remedy: `call ${where}; nothing was done`,
  });
  return refusal(request, 200, error);
}

export function refuseHost(request: Request): Response {
  return refusal(request, 421, hostRefused("host", request.headers.get("host") ?? ""));
}

/** The request came under a name that this server does not answer to; `field` is the header that says it. */
export function hostRefused(field: "host" | ":authority", host: string): LedgerError {
  return refused("HOST_NOT_ALLOWED", `this server does not answer to the Host ${quote(host)}`, {
    field,
    value: host.slice(0, 64),
  });
}

/** Refuses a request for what is not there, or is there for GET alone. */
export function refusePath(request: Request): Response {
  const pathname = rawPath(request.url);
  if (pagePath.test(pathname) && request.method !== "GET" && request.method !== "HEAD")
    return withAllow(refusal(request, 404, methodWrong(request.method, "send a GET")), "GET, HEAD");
  const isMethod = rpcPath.test(pathname);
  const what = isMethod
    ? `there is no method ${quote(pathname)}`
    : `not found: nothing is at ${quote(pathname)}`;
  const error = refused("PATH_UNKNOWN", what, {
    remedy: isMethod
      ? "methods are at /converge.context.v1.ContextService/Get and the like, in this spelling"
      : "there are /v1/contexts, /v1/openapi.json, /healthz, /readyz, /metrics, /tlog/ and the methods at /{service}/{method}; / has examples",
  });
  return refusal(request, 404, error);
}

/** Returns the answer of a handler, or one in words if it refuses the form of the request with nothing but a status. */
export function inWords(request: Request, answer: Response): Response {
  const type = request.headers.get("content-type") ?? "";
  const error = answer.body === null ? formError(answer.status, request.method, type) : undefined;
  if (error === undefined) return answer;
  const told = refusal(request, answer.status, error);
  return answer.status === 405 ? withAllow(told, "POST") : told;
}

export function withAllow(response: Response, methods: string): Response {
  response.headers.set("allow", methods);
  return response;
}

export function methodWrong(method: string, remedy: string): LedgerError {
  return refused("HTTP_METHOD_WRONG", `${method} is not possible here`, { remedy });
}

/** Returns what is wrong with the form of a request that a handler has refused with nothing but a status. */
export function formError(status: number, method: string, type: string): LedgerError | undefined {
  switch (status) {
    case 405:
      return methodWrong(method, "send a POST");
    case 415:
      return method === "GET" ? queryMissing() : contentTypeWrong(type);
    case 505:
      return refused("HTTP_VERSION_WRONG", "this method needs another version of HTTP");
    default:
      return undefined;
  }
}

function queryMissing(): LedgerError {
  return refused("CONTENT_TYPE_WRONG", "the query holds no message", {
    field: "encoding",
    remedy: "add ?encoding=json&message= and the message, percent-encoded, or send it in a POST",
  });
}

function contentTypeWrong(type: string): LedgerError {
  const what =
    type === "" ? "the request has no content-type" : `the content-type ${quote(type)} is not read here`;
  return refused("CONTENT_TYPE_WRONG", what, {
    field: "content-type",
    value: type.slice(0, 64),
    remedy: typeRemedy(type),
  });
}

function typeRemedy(type: string): string {
  if (/^application\/(json|proto)$/i.test(type))
    return "this method is a stream: send application/connect+json or application/connect+proto, each message in a frame";
  if (/^application\/connect\+/i.test(type))
    return "this method is no stream: send the message as it is, as application/json or application/proto";
  if (/^application\/grpc-web/i.test(type))
    return "send application/grpc-web+proto, application/grpc-web+json or application/grpc-web-text";
  if (/^application\/grpc/i.test(type))
    return "send application/grpc, with protobuf messages, or application/grpc+json";
  return "send JSON as application/json, which is UTF-8, or a protobuf message as application/proto";
}

/** Returns the path as it came, without the query. The URL of a request that names no host is the path itself. */
export function rawPath(url: string): string {
  const start = url.startsWith("/") ? 0 : url.indexOf("/", url.indexOf("//") + 2);
  if (start === -1) return "/";
  const end = url.indexOf("?", start);
  return end === -1 ? url.slice(start) : url.slice(start, end);
}
