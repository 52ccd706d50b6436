/**
 * How requests of the HTTP listener pass its gate.
 *
 * @module
 */

import { codeToHttpStatus } from "@connectrpc/connect/protocol-connect";
import type { Credentials } from "../../../record/access/gate.ts";
import { toConnectError } from "../connect-error.ts";
import { rawPath, refusal } from "./refusals.ts";
import { problem } from "./rest/answers.ts";
import { langfusePath, otlpPath, otlpRefusal, scorePaths } from "./rest/otlp.ts";
import { browserCredential } from "./browser-credentials.ts";

export class RequestCredentials implements Credentials {
  readonly connection: Request;

  constructor(request: Request) {
    this.connection = request;
  }

  fromBrowser(): string | undefined {
    return browserCredential(this.connection);
  }

  header(name: string): string | undefined {
    const { headers, url } = this.connection;
    const value = headers.get(name) ?? undefined;
    if (name !== "authorization" || value === undefined || !/^basic /i.test(value)) return value;
    // Langfuse's secret key is the token. Elsewhere, basic authentication is meant for a proxy, and browsers send it unasked.
    const path = rawPath(url);
    if (!path.startsWith(`${langfusePath}/`) && !scorePaths.includes(path)) return value;
    const keys = Buffer.from(value.slice(6), "base64").toString();
    return `Bearer ${keys.slice(keys.indexOf(":") + 1)}`;
  }
}

/** Answers a request that the gate has refused, in its protocol. */
export function refuseCaller(request: Request, error: unknown): Response {
  if (otlpPath.test(rawPath(request.url))) return otlpRefusal(request, error);
  if (rawPath(request.url).startsWith("/v1/")) return problem(error);
  return refusal(request, codeToHttpStatus(toConnectError(error).code), error);
}

/** Keeps shared caches from giving what one caller may read to others. */
export function privately(response: Response): Response {
  const caching = response.headers.get("cache-control");
  if (caching === null) response.headers.set("cache-control", "private");
  else if (caching !== "no-store") response.headers.set("cache-control", `private, ${caching}`);
  return response;
}
