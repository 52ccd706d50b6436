/**
 * The spans and log records of a request, on their way into contexts.
 *
 * @module
 */

export interface Item {
  readonly key: "span" | "log" | "trace";
  readonly payload: Uint8Array;
  /** What its idempotency key is made of: ids and times, never contents. Empty for a log record without a time. */
  readonly stamp: string;
  /** Missing for a pointer. */
  readonly place?: Place | undefined;
  /** By the sender's clock. Missing if the record has no time. */
  readonly startMs?: number | undefined;
  /** Set for a log record that is the result of an evaluation. */
  readonly evaluations?: readonly { readonly responseId?: string | undefined }[] | undefined;
  /** True if a coding agent has sent it. */
  readonly isOfAgent?: boolean;
  /** For such a record with secrets: the payload with them if they are replaced, and without them if they are kept. For a record whose resource is changed: the payload as it was sent. */
  readonly otherPayload?: Uint8Array;
  /** True if it is stored under another service than the one that was sent. */
  readonly isRenamed?: boolean;
  /** Set once secrets are replaced: how many, and the length of the payload with them. */
  readonly secretCount?: number;
  readonly sentBytes?: number;
}

interface Place {
  /** The context of the record's service. */
  readonly service: string;
  /** The context of the conversation that the record names. */
  readonly conversation: string | undefined;
  readonly user: string | undefined;
  /** The parent of a span, or the span of a log record. */
  readonly parentId: string | undefined;
}

/** What goes to one context. */
export interface Destination {
  readonly contextId: string;
  readonly items: readonly Item[];
  /** Empty unless it is the context of a trace. */
  readonly traceId: string;
}
