import { asLedgerError } from "../../core/reasons.ts";
import { create } from "@bufbuild/protobuf";
import { DurationSchema } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError } from "@connectrpc/connect";
import { codeNumbers, type ErrorCode, LedgerError } from "../../core/errors.ts";
import type { CallCode } from "../../core/metrics.ts";
import { BadRequestSchema, ErrorInfoSchema, RetryInfoSchema } from "../../gen/google/rpc/error_details_pb.ts";
import { parseTimeout as parseConnectTimeout } from "@connectrpc/connect/protocol-connect";
import { parseTimeout as parseGrpcTimeout } from "@connectrpc/connect/protocol-grpc";

const domain = "converge-ledger";

export const codeNames = new Map<number, ErrorCode>(
  Object.entries(codeNumbers).map(([name, code]) => [code, name as ErrorCode]),
);

/** Returns the headers that HTTP asks of an answer with this status. */
export function challenge(status: number): Record<string, string> {
  return status === 401 ? { "www-authenticate": "Bearer" } : {};
}

/** Returns how a call ended that was answered with `error`. */
export function callCode(error: ConnectError | undefined): CallCode {
  return error === undefined ? "OK" : (codeNames.get(error.code) ?? "UNKNOWN");
}

/** Returns what a call is answered with whose deadline has passed. */
export function deadlineExceeded(): ConnectError {
  return new ConnectError("the operation timed out", Code.DeadlineExceeded);
}

/** Returns what a call is answered with whose signal has fired: the signal's reason if it is meant for clients. */
export function abortError({ reason }: AbortSignal): ConnectError {
  return reason instanceof ConnectError ? reason : new ConnectError("the call was cancelled", Code.Canceled);
}

/** Settles as `work` does, or with the signal's reason as soon as it fires. */
export function unlessAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(abortError(signal));
    signal.addEventListener("abort", abort);
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
    if (signal.aborted) abort();
  });
}

/**
 * Returns what every protocol answers for an error: the code, the sentence, and the facts as
 * google.rpc details. Anything but a LedgerError or ConnectError is INTERNAL and says nothing of its cause.
 */
export function toConnectError(error: unknown): ConnectError {
  if (error instanceof ConnectError) return error;
  if (!(error instanceof LedgerError)) return toConnectError(asLedgerError(error));
  const { reason, field, retryAfterMs, ...rest } = error.facts;
  const metadata: Record<string, string> = field === undefined ? {} : { field };
  for (const [name, value] of Object.entries(rest)) metadata[name] = String(value).toWellFormed();
  const message = error.message.toWellFormed();
  // oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- both are the numbers of google.rpc.Code
  const connectError = new ConnectError(message, codeNumbers[error.code], undefined, undefined, error.cause);
  connectError.details.push({ desc: ErrorInfoSchema, value: { reason, domain, metadata } });
  if (field !== undefined && (error.code === "INVALID_ARGUMENT" || error.code === "OUT_OF_RANGE")) {
    const fieldViolations = [{ field, description: message }];
    connectError.details.push({ desc: BadRequestSchema, value: { fieldViolations } });
  }
  if (retryAfterMs !== undefined) {
    const seconds = Math.floor(retryAfterMs / 1000);
    const nanos = (retryAfterMs - seconds * 1000) * 1_000_000;
    const retryDelay = create(DurationSchema, { seconds: BigInt(seconds), nanos });
    connectError.details.push({ desc: RetryInfoSchema, value: { retryDelay } });
    if (reason === "RATE_LIMITED")
      connectError.metadata.set("retry-after", String(Math.ceil(retryAfterMs / 1000)));
  }
  return connectError;
}

/** What timers can hold; one that is set for longer fires at once. */
export const timerMsMax = 2 ** 31 - 1;
const any = Number.POSITIVE_INFINITY;

/** Returns the headers of a request without a deadline that is too far away for a timer, which is as good as none. */
export function withoutEndlessDeadline(header: Headers): Headers {
  const connect = header.get("connect-timeout-ms");
  const grpc = header.get("grpc-timeout");
  if (connect === null && grpc === null) return header;
  const kept = new Headers(header);
  if ((parseConnectTimeout(connect, any).timeoutMs ?? 0) > timerMsMax) kept.delete("connect-timeout-ms");
  if ((parseGrpcTimeout(grpc, any).timeoutMs ?? 0) > timerMsMax) kept.delete("grpc-timeout");
  return kept;
}
