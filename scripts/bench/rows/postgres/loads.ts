import type { Ledger } from "../../peers/ledger.ts";
import type { LoadResult, UnaryLoad } from "../../run/load.ts";
import { appendBody, paths } from "../../run/requests.ts";

/** Calls over gRPC, with a connection for each body. */
export function calls(
  { ports }: Ledger,
  load: Pick<UnaryLoad, "path" | "bodies" | "streams" | "seconds">,
): UnaryLoad {
  return { ...load, protocol: "grpc", port: ports.grpc, connections: load.bodies.length };
}

/** Appends to the 16 contexts of a prefix, with `streams` in flight for each. */
export function appends(ledger: Ledger, prefix: string, streams: number, seconds: number): UnaryLoad {
  const bodies = Array.from({ length: 16 }, (_, index) => appendBody(`${prefix}-${index}`));
  return calls(ledger, { path: paths.append, bodies, streams, seconds });
}

export function rateOf({ done, seconds }: LoadResult): number {
  return done / seconds;
}
