import type { ErrorCode } from "./errors.ts";

/** What a call asked for: the method's name, as in the proto files, with its service in front where two have one name. */
export type Operation = string;

/** How a call came in. */
export type Protocol = "grpc" | "grpc-web" | "connect" | "sse" | "http";

/** How a call ended. `UNKNOWN` is a failure that is no LedgerError. */
export type CallCode = "OK" | "UNKNOWN" | ErrorCode;

/** Why the server has given up a connection of a client. */
export const cutReasons = ["silent", "stalled", "unreachable", "flood", "excess"] as const;
export type CutReason = (typeof cutReasons)[number];

/**
 * Takes note of what the listeners do. Every method is cheap enough for every call and never throws.
 * Nothing here takes a value that a client can choose, so the number of series is bounded.
 */
export interface Metrics {
  /** A call has ended. A stream counts once, with its whole duration. */
  operation(operation: Operation, protocol: Protocol, code: CallCode, seconds: number): void;
  /** A watch has begun (1) or ended (-1). */
  watcher(protocol: Protocol, change: 1 | -1): void;
  /** An answer over gRPC was larger than what clients take unless they are told otherwise. */
  largeGrpcAnswer(operation: Operation): void;
  connectionCut(reason: CutReason): void;
}
