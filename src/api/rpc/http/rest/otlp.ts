/**
 * The paths and answers of OpenTelemetry, which are needed before `otel/` is loaded.
 * [OTLP/HTTP](https://opentelemetry.io/docs/specs/otlp/#otlphttp-response)
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import { LedgerError } from "../../../../core/errors.ts";
import { limits } from "../../../../core/limits.ts";
import type { Log } from "../../../../core/log.ts";
import { prefixAdvice } from "../../../../core/parsed-sentences.ts";
import { refused } from "../../../../core/reasons.ts";
import { utf8Length, withoutControls } from "../../../../core/utf8.ts";
import { checkContextId } from "../../../../core/validate.ts";
import type { LateRecordParts } from "../../../../record/erasure/late-record-parts.ts";
import { StatusSchema } from "../../../../gen/google/rpc/status_pb.ts";
import { toConnectError } from "../../connect-error.ts";
import { problem } from "./answers.ts";
import { textOf } from "./append.ts";
import type { Receiver } from "./route.ts";

export const langfuseApi = "/api/public/";
/** The SDKs of Langfuse put this before the usual path. */
export const langfusePath = `${langfuseApi}otel`;
export const otlpPath = new RegExp(`^(?:${langfusePath})?/v1/(?:traces|logs|metrics)$`);
/** They send scores to one of these, depending on their version. */
export const scorePaths: readonly string[] = ["/api/public/scores", "/api/public/ingestion"];
export const prefixHeader = "Ledger-Prefix";
export const defaultPrefix = "otel/";

/** Reasons whose usual status would make exporters retry in vain, or drop their data without need. */
const statuses = new Map([
  ["BATCH_TOO_LARGE", 413],
  ["QUOTA_EXCEEDED", 403],
  ["HISTORY_REPLACED", 503],
]);

/** Exporters drop their data after any other status. */
export const retriedStatuses: readonly number[] = [429, 502, 503, 504];

/** Both listeners share one receiver, and so its budget of memory. */
export function lazyReceiver(
  requestMib: number,
  log: Pick<Log, "warn">,
  parts: LateRecordParts,
  keepsSecrets: boolean = false,
): Receiver {
  let receiver: Receiver | undefined;
  return async (request, path, pass) => {
    if (receiver === undefined) {
      const { createReceiver } = await import("../../../otel/receive.ts");
      receiver ??= createReceiver(requestMib, log, parts, keepsSecrets);
    }
    return await receiver(request, path, pass);
  };
}

/** Returns where a sender's contexts begin. Throws INVALID_ARGUMENT. */
export function prefixOf({ headers }: Request): string {
  const given = textOf(headers.get(prefixHeader) || defaultPrefix);
  const prefix = given.endsWith("/") ? given : `${given}/`;
  const [value, limit] = [utf8Length(prefix), limits.otlpPrefixBytesMax];
  if (value > limit)
    throw refused("PARAMETER_INVALID", `${prefixHeader} has ${value} bytes, more than ${limit}`, {
      field: prefixHeader,
      value,
      limit,
      remedy: "choose a shorter prefix",
    });
  checkContextId(prefix);
  return prefix;
}

/** Returns the project that a sender names in Phoenix's header. */
export function projectOf({ headers }: Request): string | undefined {
  return textOf(headers.get("x-project-name") ?? "") || undefined;
}

export function otlpStatus(error: unknown): number {
  return statuses.get(error instanceof LedgerError ? error.facts.reason : "") ?? problem(error).status;
}

export function otlpMessage(error: unknown): string {
  const lacksScope = error instanceof LedgerError && error.facts.reason === "SCOPE_MISSING";
  const advice = lacksScope ? `, or ${prefixAdvice}` : "";
  return toConnectError(error).rawMessage + advice;
}

export function otlpEncoding({ headers }: Request): "json" | "protobuf" | undefined {
  const type = headers.get("content-type") ?? "";
  if (/^application\/json\s*(?:;|$)/i.test(type)) return "json";
  return /^application\/(?:x-)?protobuf\s*(?:;|$)/i.test(type) ? "protobuf" : undefined;
}

/** Answers in the encoding of the request. */
export function otlpAnswer(
  request: Request,
  json: object,
  binary: Uint8Array,
  init?: ResponseInit,
): Response {
  const isBinary = otlpEncoding(request) === "protobuf";
  const response = new Response(isBinary ? binary : withoutControls(JSON.stringify(json)), init);
  response.headers.set("content-type", isBinary ? "application/x-protobuf" : "application/json");
  return response;
}

/** Answers with a google.rpc.Status. */
export function otlpRefusal(request: Request, error: unknown): Response {
  const [{ headers }, status] = [problem(error), otlpStatus(error)];
  if ((status === 429 || status === 503) && !headers.has("retry-after")) headers.set("retry-after", "1");
  if (status === 405) headers.set("allow", "POST");
  const told = { code: toConnectError(error).code, message: otlpMessage(error) };
  return otlpAnswer(request, told, toBinary(StatusSchema, create(StatusSchema, told)), { status, headers });
}
