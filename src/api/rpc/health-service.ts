import { Code, ConnectError, type ServiceImpl } from "@connectrpc/connect";
import { quote } from "../../core/errors.ts";
import {
  type Health,
  HealthCheckResponse_ServingStatus as Status,
} from "../../gen/grpc/health/v1/health_pb.ts";
import { Bell, streamed } from "./bell.ts";

/** Whether one part of the server does its work. */
export interface Check {
  readonly name: string;
  readonly ok: boolean;
  /** True if it does its work, and somebody should look after it all the same. */
  readonly degraded?: boolean;
  /** Why not, or what there is to say of it, without client data. */
  readonly detail?: string;
}

/** What the server says of itself to health checks. */
export interface Readiness {
  /** One line per part, in the order of their start. */
  checks(): readonly Check[];
  /** Everything known about the parts, for `/readyz?verbose`; plain data. */
  verbose(): unknown;
  /** Calls back whenever the outcome may have changed; returns how to stop that. */
  subscribe(listener: () => void): () => void;
}

/** Returns whether every part does its work. */
export function isReady(readiness: Readiness): boolean {
  return readiness.checks().every((check) => check.ok);
}

/**
 * grpc.health.v1: the empty service name and every service of this server share one status.
 * [gRPC health checking protocol](https://github.com/grpc/grpc/blob/master/doc/health-checking.md)
 */
export function createHealthService(
  readiness: Readiness,
  draining: AbortSignal,
  names: readonly string[],
): ServiceImpl<typeof Health> {
  const known = new Set(["", ...names]);
  const status = (): Status => (isReady(readiness) ? Status.SERVING : Status.NOT_SERVING);
  return {
    check({ service }) {
      if (!known.has(service)) throw new ConnectError(`unknown service ${quote(service)}`, Code.NotFound);
      return { status: status() };
    },
    list() {
      const answer = { status: status() };
      return { statuses: Object.fromEntries([...known].map((name) => [name, answer])) };
    },
    async *watch({ service }, { signal }) {
      const bell = new Bell();
      const ring = (): void => bell.ring();
      const unsubscribe = readiness.subscribe(ring);
      draining.addEventListener("abort", ring);
      let last: Status | undefined;
      const source = {
        bell,
        *take() {
          const now = known.has(service) ? status() : Status.SERVICE_UNKNOWN;
          if (now !== last) yield { status: now };
          last = now;
        },
        // The last word is NOT_SERVING; a watch that stayed open would hold the stop up.
        failure: () => draining.reason as ConnectError | undefined,
        close() {
          unsubscribe();
          draining.removeEventListener("abort", ring);
        },
      };
      yield* streamed(source, signal);
    },
  };
}
