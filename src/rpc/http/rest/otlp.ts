/**
 * The paths and answers of OpenTelemetry, which are needed before `otel/` is loaded.
 * [OTLP/HTTP](https://opentelemetry.io/docs/specs/otlp/#otlphttp-response)
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import { LedgerError } from "../../../core/errors.ts";
import { withoutControls } from "../../../core/utf8.ts";
import { StatusSchema } from "../../../gen/google/rpc/status_pb.ts";
import { toConnectError } from "../../connect-error.ts";
import { problem } from "./answers.ts";

export const otlpPath = /^\/v1\/(?:traces|logs|metrics)$/;
export const prefixHeader = "Ledger-Prefix";

/** Reasons whose usual status would make exporters retry in vain, or drop their data without need. */
const statuses = new Map([
  ["BATCH_TOO_LARGE", 413],
  ["QUOTA_EXCEEDED", 403],
  ["HISTORY_REPLACED", 503],
]);

/** Exporters drop their data after any other status. */
export function isRetried(error: LedgerError): boolean {
  return [429, 502, 503, 504].includes(statuses.get(error.facts.reason) ?? problem(error).status);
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
  const { status: usual, headers } = problem(error);
  const reason = error instanceof LedgerError ? error.facts.reason : "";
  const status = statuses.get(reason) ?? usual;
  if ((status === 429 || status === 503) && !headers.has("retry-after")) headers.set("retry-after", "1");
  if (status === 405) headers.set("allow", "POST");
  const { code, rawMessage } = toConnectError(error);
  const advice =
    reason === "SCOPE_MISSING" ? `, or name a prefix that it covers in the header ${prefixHeader}` : "";
  const told = { code, message: rawMessage + advice };
  return otlpAnswer(request, told, toBinary(StatusSchema, create(StatusSchema, told)), { status, headers });
}
