/**
 * How requests of the HTTP listener pass its gate.
 *
 * @module
 */

import { codeToHttpStatus } from "@connectrpc/connect/protocol-connect";
import { LedgerError, quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import type { Credentials } from "../../../record/access/gate.ts";
import { toConnectError } from "../connect-error.ts";
import { type Loss, losses } from "../loss-log.ts";
import type { ClientOf } from "./connection-bound.ts";
import { notOffered } from "./langfuse-routes.ts";
import { rawPath, refusal } from "./refusals.ts";
import { problem } from "./rest/answers.ts";
import { langfuseApi, otlpPath, otlpRefusal, scorePaths } from "./rest/otlp.ts";
import { browserCredential } from "./browser-credentials.ts";
import { retryStream } from "./sse.ts";

export class RequestCredentials implements Credentials {
  readonly connection: Request;
  readonly #clientOf: ClientOf;

  constructor(request: Request, clientOf: ClientOf) {
    this.connection = request;
    this.#clientOf = clientOf;
  }

  address(): string | undefined {
    return this.#clientOf(this.connection)?.address;
  }

  fromBrowser(): string | undefined {
    return browserCredential(this.connection);
  }

  header(name: string): string | undefined {
    const { headers, url } = this.connection;
    const value = headers.get(name) ?? undefined;
    if (name !== "authorization" || value === undefined || !/^basic /i.test(value)) return value;
    // Langfuse's secret key is the token. Elsewhere, basic authentication is meant for a proxy, and browsers send it unasked.
    if (!rawPath(url).startsWith(langfuseApi)) return value;
    const keys = Buffer.from(value.slice(6), "base64").toString();
    return `Bearer ${keys.slice(keys.indexOf(":") + 1)}`;
  }
}

/** Answers a request that the gate has refused, in its protocol. */
export function refuseCaller(request: Request, error: unknown): Response {
  const path = rawPath(request.url);
  if (otlpPath.test(path)) return otlpRefusal(request, error);
  const isOverloaded = error instanceof LedgerError && error.facts.reason === "OVERLOADED";
  if (isOverloaded && path.endsWith("/watch"))
    return retryStream(request, toConnectError(error)) ?? problem(error);
  if (hasProblems(path)) return problem(error);
  return refusal(request, codeToHttpStatus(toConnectError(error).code), error);
}

/** Answers a tracer whose request no route takes, with the remedy. Returns undefined for other requests. */
export function refuseTracer(request: Request, path: string, loss: Loss | undefined): Response | undefined {
  if (loss === undefined) return path.startsWith(langfuseApi) ? problem(notOffered(path)) : undefined;
  const { message, remedy } = losses[loss];
  const error = refused("PATH_UNKNOWN", `nothing is at ${quote(path)}: ${message}`, { remedy });
  return hasProblems(path) ? problem(error) : refusal(request, 404, error);
}

/** Langfuse's SDKs raise their usual errors only for JSON. The calls for scores get that of Connect. */
function hasProblems(path: string): boolean {
  return path.startsWith("/v1/") || (path.startsWith(langfuseApi) && !scorePaths.includes(path));
}

/** Keeps shared caches from giving what one caller may read to others. */
export function privately(response: Response): Response {
  const caching = response.headers.get("cache-control");
  if (caching === null) response.headers.set("cache-control", "private");
  else if (caching !== "no-store") response.headers.set("cache-control", `private, ${caching}`);
  return response;
}
