/**
 * Every failure the world can cause, as one closed set. The edges (rpc, cli) map the codes
 * exhaustively; mistakes of this program are assertions, never these.
 *
 * @module
 */

/** The gRPC status codes this ledger uses, as google.rpc.Code numbers them. */
export const codeNumbers = {
  CANCELLED: 1,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16,
} as const;

export type ErrorCode = keyof typeof codeNumbers;

/** What a program can know about a failure beside its code. */
export interface ErrorFacts {
  /** UPPER_SNAKE_CASE, stable, unique per cause: what programs switch on. */
  readonly reason: string;
  /** The request field at fault, in its proto spelling. */
  readonly field?: string;
  /** The offending value or size; long text is cut by the thrower. */
  readonly value?: string | number | bigint;
  /** The bound that was crossed. */
  readonly limit?: string | number | bigint;
  /** What the caller can do about it, as an imperative sentence without a full stop. */
  readonly remedy?: string;
  /** Where to continue from, for errors about positions in a context. */
  readonly sequence?: number;
  /** Set if the same call may succeed later. */
  readonly retryAfterMs?: number;
}

/** A failure with a code for protocols, facts for programs and a sentence for people. */
export class LedgerError extends Error {
  override readonly name = "LedgerError";

  constructor(
    readonly code: ErrorCode,
    message: string,
    readonly facts: ErrorFacts,
    options?: ErrorOptions,
  ) {
    super(facts.remedy === undefined ? message : `${message}; ${facts.remedy}`, options);
  }
}

/** Returns `text` in quotes for an error message, cut after 64 characters. */
export function quote(text: string): string {
  return JSON.stringify(text.length <= 64 ? text : `${text.slice(0, 64)}…`);
}

/** Returns `reason` if it is an Error, else an Error that says it. */
export function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}

/** Returns what the system says of a call that failed, without the call and its path: `ENOENT: no such file or directory`. */
export function systemErrorText(error: unknown): string {
  const { message } = asError(error);
  return /^E[A-Z0-9]+: [^,]*(?=, \w+)/.exec(message)?.[0] ?? message;
}

/** Returns the code of an error that the system or a driver threw, such as `ENOENT` or `SQLITE_FULL`; otherwise "". */
export function errorCode(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "";
}
