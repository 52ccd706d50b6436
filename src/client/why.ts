/**
 * Follows the causes of an entry, or its effects.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { referenceText } from "../core/causes.ts";
import { type ReadableMark, readableMark } from "../core/erasure.ts";
import { quote } from "../core/errors.ts";
import { hex } from "../core/hex.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { sameBytes } from "../core/same-bytes.ts";
import {
  type LinkedEntry as LinkedEntryMessage,
  LinkState as LinkStateMessage,
  type WalkCausesRequestSchema,
  type WalkCausesResponse,
} from "../gen/converge/ledger/v1/causes_pb.ts";
import { type EntryReference, readReference } from "./causes.ts";
import { withJsonNumbers } from "./entry.ts";

export interface WhyOptions {
  /** Follow the entries that name it as a cause. Entries of contexts that the caller may not read are left out. */
  readonly effects?: boolean | undefined;
  /** Also follow the links that the server infers from conversations, traces and results of `recall`. */
  readonly inferred?: boolean | undefined;
  /** 1 to 10,000 links from the first entry: 100 unless given. */
  readonly depth?: number | undefined;
  /** 1 to 10,000 entries, with the first: 200 unless given. */
  readonly limit?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** See docs/guide/causes.md. */
export type LinkState = "stored" | "erased" | "forbidden" | "missing" | "differs" | "unavailable";

export interface LinkedEntry {
  readonly context: string;
  readonly sequence: bigint;
  readonly state: LinkState;
  /** The least number of links from the first entry. */
  readonly depth: number;
  /** Its named causes, or with `effects` its effects, as positions in `entries`. */
  readonly links: number[];
  /** Like `links`, for those that no author has named. Missing if there are none. */
  readonly inferred?: number[];
  /** True if it may have further links, which a bound has cut off. */
  readonly more: boolean;
  /** Empty if the entry has no contents here, like `by` and `excerpt`. */
  readonly key: string;
  /** Undefined if the entry was not read, like `lamport`. */
  readonly time: Date | undefined;
  readonly lamport: bigint | undefined;
  /** The author. */
  readonly by: string;
  /** The beginning of its decoded text. */
  readonly excerpt: string;
  /** With `inferred`, of an entry of a conversation: `user`, `assistant`, `tool`, `notice`, `span` or `state`. */
  readonly role?: string;
  /** With a role: the beginning of the message, tool call or result, in words. */
  readonly text?: string;
  /** In hexadecimal. Of a cause that was not read, the hash in the link. */
  readonly hash: string;
  readonly erased: ReadableMark | undefined;
}

export interface WhyResult {
  /** The entry that was asked about, then the others by their distance from it. */
  readonly entries: LinkedEntry[];
  /** False if entries may be lacking; `gaps` says why. */
  readonly complete: boolean;
  readonly gaps: string[];
  /** The bounds that were in force. */
  readonly depth: number;
  readonly limit: number;
}

const states: Readonly<Partial<Record<LinkStateMessage, LinkState>>> = {
  [LinkStateMessage.STORED]: "stored",
  [LinkStateMessage.ERASED]: "erased",
  [LinkStateMessage.FORBIDDEN]: "forbidden",
  [LinkStateMessage.MISSING]: "missing",
  [LinkStateMessage.DIFFERS]: "differs",
};

/** Rejects with CAUSE_DIFFERS if the reference has another hash than the stored entry. */
export async function why(
  reference: EntryReference,
  options: WhyOptions,
  send: (request: MessageInitShape<typeof WalkCausesRequestSchema>) => Promise<WalkCausesResponse>,
): Promise<WhyResult> {
  const named = readReference(reference, "the entry");
  const { entries, gaps, depth, limit } = await send({
    contextId: named.contextId,
    sequence: BigInt(named.sequence),
    effects: options.effects ?? false,
    inferred: options.inferred ?? false,
    depth: boundOf("depth", options.depth, limits.walkDepthMax),
    limit: boundOf("limit", options.limit, limits.walkEntriesMax),
  });
  const [first] = entries;
  if (first && named.contentHash && !sameBytes(first.contentHash, named.contentHash))
    throw refused("CAUSE_DIFFERS", `the entry ${quote(referenceText(named))} has another hash`);
  return {
    entries: entries.map(linkedEntry),
    complete: gaps.length === 0,
    gaps,
    depth,
    limit,
  };
}

/** Returns 0 for the server's default. */
function boundOf(name: string, value: number | undefined, max: number): number {
  if (value === undefined || (Number.isInteger(value) && value >= 1 && value <= max)) return value ?? 0;
  throw new RangeError(`${name} is ${String(value)}: give a whole number from 1 to ${max}`);
}

function linkedEntry(message: LinkedEntryMessage): LinkedEntry {
  const { contextId, sequence, depth, links, more, key, appendedAtNs, by, excerpt, erased } = message;
  const isRead = appendedAtNs > 0n;
  return withJsonNumbers({
    context: contextId,
    sequence,
    state: states[message.state] ?? "unavailable",
    depth,
    links,
    ...(message.inferred.length > 0 && { inferred: message.inferred }),
    more,
    key,
    time: isRead ? new Date(Number((message.messageTimeNs || appendedAtNs) / 1_000_000n)) : undefined,
    lamport: isRead ? message.lamport : undefined,
    by,
    excerpt,
    ...(message.role !== "" && { role: message.role, text: message.text }),
    hash: hex(message.contentHash),
    erased: erased && readableMark(erased),
  });
}
