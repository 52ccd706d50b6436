/**
 * Recognises telemetry that has come to the wrong port or path, or in a protocol that the ledger does not read.
 *
 * @module
 */

import { errorCode } from "../../core/errors.ts";
import { otlpPath } from "./http/rest/otlp.ts";
import type { Loss } from "./loss-log.ts";

/** Takes a name in lower case. */
type Header = (name: string) => string | null | undefined;

const otlpMethod = /\/opentelemetry\.proto\.collector\.(?:trace|logs)\./;

/** The first match counts. A base URL may put anything before these paths. */
const paths: readonly (readonly [RegExp, Loss])[] = [
  [/\/api\/public\/media$/, "LANGFUSE_MEDIA"],
  [/\/runs\/(?:batch|multipart)$|^(?:\/api)?(?:\/v1)?\/runs(?:\/[\da-f-]{36})?$/, "LANGSMITH_RUNS"],
  [/\/v1\/(?:traces|logs)\/?$/, "OTLP_PATH_WRONG"],
];
const otherTracers = /\/(?:traces?|spans?)(?:\/(?:ingest|batch))?\/?$|^\/(?:jaeger|zipkin)\./;

/** Takes a request that no route of the HTTP port answers. Returns undefined if it does not look like traces or logs. */
export function lossOnHttpPort(method: string, path: string, header: Header): Loss | undefined {
  if (!["POST", "PUT", "PATCH"].includes(method) || /\/v1\/metrics\/?$/.test(path)) return undefined;
  const type = header("content-type") ?? "";
  if (/^application\/grpc/i.test(type)) {
    if (otlpMethod.test(path)) return "GRPC_ON_HTTP_PORT";
    return otherTracers.test(path) ? "TRACES_NOT_OTLP" : undefined;
  }
  const known = paths.find(([pattern]) => pattern.test(path))?.[1];
  if (known !== undefined) return known;
  if (/otlp/i.test(header("user-agent") ?? "")) return "OTLP_PATH_MISSING";
  if (otherTracers.test(path)) return "TRACES_NOT_OTLP";
  // Connect's own type is application/proto.
  return /^application\/x-protobuf/i.test(type) ? "OTLP_PATH_MISSING" : undefined;
}

/** Takes a request that no method of the gRPC port answers. */
export function lossOnGrpcPort(method: string, path: string, header: Header): Loss | undefined {
  const loss = lossOnHttpPort(method, path, header);
  // A gRPC exporter has put the path of its endpoint before its method.
  if (loss === "GRPC_ON_HTTP_PORT") return "OTLP_PATH_WRONG";
  return loss?.startsWith("OTLP_PATH") ? "HTTP_ON_GRPC_PORT" : loss;
}

/** Takes a request to either port that came under a name that is not allowed. */
export function lossOfHost(path: string): Loss | undefined {
  return otlpPath.test(path) || otlpMethod.test(path) ? "HOST_NOT_ALLOWED" : undefined;
}

/** Takes the first bytes that a connection of the gRPC port has for HTTP/2. A GET is a probe or a browser. */
export function lossOfFirstBytes(bytes: Buffer): Loss | undefined {
  const start = bytes.toString("latin1", 0, 5);
  if (start === "POST ") return "HTTP_ON_GRPC_PORT";
  // A record of the handshake, and the major version of TLS.
  return start.startsWith("\x16\x03") ? "TLS_ON_PLAIN_PORT" : undefined;
}

/** Takes why a TLS handshake has failed. The gRPC port refuses a client that offers only HTTP/1.1. */
export function lossOfHandshake(port: "grpc" | "http", error: Error): Loss | undefined {
  const code = errorCode(error);
  if (port === "grpc" && code === "ERR_SSL_NO_APPLICATION_PROTOCOL") return "HTTP_ON_GRPC_PORT";
  return /^ERR_SSL_(?:WRONG_VERSION_NUMBER|HTTP_REQUEST)$/.test(code) ? "PLAIN_ON_TLS_PORT" : undefined;
}
