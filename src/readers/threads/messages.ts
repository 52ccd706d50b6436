/**
 * The messages between the main thread and a reading thread. Each has the number of its task, and they travel in lists.
 *
 * @module
 */

import { asError, type ErrorCode, type ErrorFacts, LedgerError } from "../../core/errors.ts";
import { joinBytes } from "../../core/join-bytes.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type { Ping } from "./pulse.ts";

/** The parts of a `ReadingCall` that are no functions. */
export interface CallTerms {
  readonly holder: Holder | undefined;
  readonly isAlwaysSmall: boolean;
  readonly keepsReaders: boolean;
  readonly fetchesTogether: boolean;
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
  | Ping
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

/** A clone would copy the whole buffer of each view, so the bytes of entries are joined. */
interface PackedEntries {
  /** The hash and the encoding of each entry, and then any others. */
  readonly bytes: Uint8Array;
  /** For each entry its sequence, and the lengths of its two parts. */
  readonly numbers: readonly number[];
}

/** Its bytes end with the resume token. */
export interface PackedPage extends PackedEntries, Omit<GetResult, "entries" | "resumeToken"> {}

export interface PackedContexts extends PackedEntries {
  readonly contextIds: readonly string[];
  /** The number of entries of each. */
  readonly counts: readonly number[];
}

export function packPage({ entries, resumeToken, latestSequence, more, newestFirst }: GetResult): PackedPage {
  return { ...packEntries(entries, resumeToken), latestSequence, more, newestFirst };
}

export function unpackPage(page: PackedPage): GetResult {
  const { bytes, latestSequence, more, newestFirst } = page;
  const { entries, end } = unpackEntries(page);
  return { entries, resumeToken: bytes.slice(end), latestSequence, more, newestFirst };
}

export function packContexts(contexts: ReadonlyMap<string, readonly StoredEntry[]>): PackedContexts {
  const lists = [...contexts.values()];
  const counts = lists.map(({ length }) => length);
  return { ...packEntries(lists.flat()), contextIds: [...contexts.keys()], counts };
}

export function unpackContexts(packed: PackedContexts): Map<string, StoredEntry[]> {
  const { entries } = unpackEntries(packed);
  return new Map(packed.contextIds.map((id, at) => [id, entries.splice(0, packed.counts[at])]));
}

function packEntries(entries: readonly StoredEntry[], ...others: readonly Uint8Array[]): PackedEntries {
  const bytes = joinBytes([...entries.flatMap(({ contentHash, wire }) => [contentHash, wire]), ...others]);
  const numbers = entries.flatMap(({ sequence, contentHash, wire }) => [
    sequence,
    contentHash.length,
    wire.length,
  ]);
  return { bytes, numbers };
}

function unpackEntries({ bytes, numbers }: PackedEntries): { entries: StoredEntry[]; end: number } {
  let end = 0;
  const take = (length = 0): Uint8Array => bytes.subarray(end, (end += length));
  const entries = Array.from({ length: numbers.length / 3 }, (_, index) => ({
    sequence: numbers[3 * index] ?? 0,
    contentHash: take(numbers[3 * index + 1]),
    wire: take(numbers[3 * index + 2]),
  }));
  return { entries, end };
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
