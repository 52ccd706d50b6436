import type { Protocol } from "../../core/metrics.ts";

/** Returns which protocol a request speaks. */
export function protocolOf(header: Headers): Protocol {
  const type = header.get("content-type")?.toLowerCase() ?? "";
  if (type.startsWith("application/grpc-web")) return "grpc-web";
  return type.startsWith("application/grpc") ? "grpc" : "connect";
}
