import { Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import { LedgerError } from "../core/errors.ts";
import { ErrorInfoSchema, RetryInfoSchema } from "../gen/google/rpc/error_details_pb.ts";
import { foreignAnswerOf, isFinal } from "./foreign-answer.ts";
import { hindranceOf } from "./hindrance.ts";
import { isProgramError } from "./program-error.ts";

/** What a program can know about a call that failed. */
export interface Failure {
  /** A gRPC status name, such as INVALID_ARGUMENT. */
  readonly code: string;
  /** Stable name of the cause; UNREACHABLE if no answer of a ledger arrived. */
  readonly reason: string;
  readonly message: string;
  /** The request field at fault, in its proto spelling. */
  readonly field?: string;
  readonly value?: string;
  readonly limit?: string;
  readonly remedy?: string;
  /** Of an answer that no ledger has given, such as that of a proxy. */
  readonly httpStatus?: number;
  /** Where to continue from, for errors about positions in a context. */
  readonly sequence?: string;
  /** How long the server asks to wait before the next attempt; 0 if it does not say. */
  readonly retryAfterMs: number;
  /** True if the same call may succeed later without any change. */
  readonly transient: boolean;
}

const domain = "converge-ledger";

/** Returns what is known about anything a call threw. */
export function readFailure(thrown: unknown): Failure {
  if (thrown instanceof LedgerError) return ownRefusal(thrown);
  const error = ConnectError.from(thrown);
  const info = error.findDetails(ErrorInfoSchema).find((detail) => detail.domain === domain);
  const retryDelay = error.findDetails(RetryInfoSchema)[0]?.retryDelay;
  const retryAfterMs =
    retryDelay === undefined ? 0 : Number(retryDelay.seconds) * 1000 + retryDelay.nanos / 1_000_000;
  const common = {
    code: codeName(error.code),
    message: error.rawMessage || codeName(error.code),
    retryAfterMs,
  };
  if (info === undefined) {
    const isOfNetwork =
      fromNetwork.has(error.code) && !unsendable.test(error.rawMessage) && !isProgramError(error);
    const reason = isOfNetwork ? "UNREACHABLE" : common.code;
    const answer = foreignAnswerOf(error);
    if (isOfNetwork) common.retryAfterMs ||= retryAfterMsOf(error.metadata);
    if (answer === undefined) {
      const transient = isOfNetwork && hindranceOf(error.cause) === "silent";
      // Runtimes have their own short words for an answer that breaks off, such as "terminated".
      const isCutOff =
        transient && error === thrown && error.code === Code.Unknown && error.cause instanceof Error;
      const message = isCutOff ? `the connection to the ledger was lost (${common.message})` : common.message;
      return { ...common, reason, message, transient };
    }
    const { status: httpStatus, message, remedy } = answer;
    return { ...common, reason, message, remedy, httpStatus, transient: isOfNetwork && !isFinal(answer) };
  }
  const { field, value, limit, remedy, sequence } = info.metadata;
  const transient = error.code === Code.Unavailable || retryDelay !== undefined;
  const known = defined({ field, value, limit, remedy, sequence });
  return { ...common, transient, reason: info.reason, ...known };
}

/** A watch obeys any wait, so a mistaken header must not stop it for days. */
const retryAfterMsMax = 3_600_000;

/** Reads a proxy's Retry-After, which has seconds or a date. Returns 0 for anything else. */
function retryAfterMsOf(headers: Headers): number {
  const text = headers.get("retry-after") ?? "";
  if (/^\d+(?:\.\d+)?$/.test(text)) return Math.min(Number(text) * 1000, retryAfterMsMax);
  // The proxy's clock may differ from ours.
  const waitMs = Date.parse(text) - (Date.parse(headers.get("date") ?? "") || Date.now());
  return text.endsWith(" GMT") && waitMs > 0 ? Math.min(waitMs, retryAfterMsMax) : 0;
}

/** What the client refused by itself, without a call. */
function ownRefusal({ code, message, facts: { reason, field, value, limit, remedy } }: LedgerError): Failure {
  const known = defined({ field, value: value?.toString(), limit: limit?.toString(), remedy });
  return { code, reason, message, retryAfterMs: 0, transient: false, ...known };
}

/**
 * The codes that transports and proxies use for connections that fail or break. A ledger's own
 * errors with these codes carry its ErrorInfo.
 */
const fromNetwork: ReadonlySet<Code> = new Set([
  Code.Unavailable,
  Code.Unknown,
  Code.Internal,
  Code.DataLoss,
  Code.Aborted,
  Code.Canceled,
]);

/** What @connectrpc/connect says of a request with a value of the wrong type: it was never sent. */
const unsendable = /^serialize (?:binary|JSON): /;

/** Returns the name gRPC gives a code. */
function codeName(code: Code): string {
  if (code === Code.Canceled) return "CANCELLED";
  return Code[code].replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase();
}
