/**
 * The messages between the main thread and a reading thread. Each has the number of its task, and they travel in lists.
 *
 * @module
 */

import { asError, type ErrorCode, type ErrorFacts, LedgerError } from "../../core/errors.ts";
import { joinBytes } from "../../core/join-bytes.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { GetResult } from "../../record/ledger/reader.ts";

/** The parts of a `ReadingCall` that are no functions. */
export interface CallTerms {
  readonly holder: Holder | undefined;
  readonly isAlwaysSmall: boolean;
  readonly keepsReaders: boolean;
  readonly acceptsUnanswered: boolean;
}

/** The resources that a task has taken since its last message. */
export interface Usage {
  /** As `ReadingCall.hold`. */
  heldBytes: number;
  /** As `ReadingCall.onKept`. */
  keptBytes: number;
  cpuMs: number;
}

export interface PackedError {
  readonly message: string;
  readonly stack?: string | undefined;
  readonly refusal?: { readonly code: ErrorCode; readonly facts: ErrorFacts };
  readonly cause?: PackedError | undefined;
}

export interface StartMessage {
  readonly kind: "start";
  readonly task: number;
  readonly name: string;
  readonly input: unknown;
  readonly terms: CallTerms;
}

export type ToThread =
  | StartMessage
  | { readonly kind: "next" | "cancel"; readonly task: number }
  | { readonly kind: "reply"; readonly task: number; readonly request: number; readonly value: unknown }
  | { readonly kind: "refusal"; readonly task: number; readonly request: number; readonly error: PackedError }
  /** Without ids, all kept readers go. */
  | { readonly kind: "forget"; readonly contextIds: readonly string[] | undefined };

export type TaskRequest =
  | { readonly kind: "get" | "list" | "unchanged"; readonly argument: unknown }
  /** The reply is undefined if the table has this version. */
  | { readonly kind: "attribute names"; readonly version: number }
  | { readonly kind: "host"; readonly name: string; readonly args: readonly unknown[] };

export type TaskEvent =
  | (TaskRequest & { readonly request: number })
  | { readonly kind: "item" | "result"; readonly value: unknown }
  | { readonly kind: "usage" }
  | { readonly kind: "failure"; readonly error: PackedError };

export type FromThread = TaskEvent & Usage & { readonly task: number };

/** A clone would copy the whole buffer of each view, so the bytes of a page are joined. */
export interface PackedPage extends Omit<GetResult, "entries" | "resumeToken"> {
  /** The hash and the encoding of each entry, and then the resume token. */
  readonly bytes: Uint8Array;
  /** For each entry its sequence, and the lengths of its two parts. */
  readonly numbers: readonly number[];
}

export function packPage({ entries, resumeToken, latestSequence, more, newestFirst }: GetResult): PackedPage {
  const bytes = joinBytes([...entries.flatMap(({ contentHash, wire }) => [contentHash, wire]), resumeToken]);
  const numbers = entries.flatMap(({ sequence, contentHash, wire }) => [
    sequence,
    contentHash.length,
    wire.length,
  ]);
  return { bytes, numbers, latestSequence, more, newestFirst };
}

export function unpackPage({ bytes, numbers, latestSequence, more, newestFirst }: PackedPage): GetResult {
  let at = 0;
  const take = (length = 0): Uint8Array => bytes.subarray(at, (at += length));
  const entries = Array.from({ length: numbers.length / 3 }, (_, index) => ({
    sequence: numbers[3 * index] ?? 0,
    contentHash: take(numbers[3 * index + 1]),
    wire: take(numbers[3 * index + 2]),
  }));
  return { entries, resumeToken: bytes.slice(at), latestSequence, more, newestFirst };
}

const causesMax = 3;

export function packError(thrown: unknown, causes: number = causesMax): PackedError {
  const error = asError(thrown);
  const { message, stack } = error;
  const cause = error.cause === undefined || causes === 0 ? undefined : packError(error.cause, causes - 1);
  if (!(error instanceof LedgerError)) return { message, stack, cause };
  return { message, cause, refusal: { code: error.code, facts: error.facts } };
}

export function unpackError({ message, stack, refusal, cause }: PackedError): Error {
  const options = cause && { cause: unpackError(cause) };
  if (refusal === undefined) return Object.assign(new Error(message, options), { stack });
  // The message has its remedy already.
  return Object.assign(new LedgerError(refusal.code, "", refusal.facts, options), { message });
}
