/**
 * The parts of a plan: whole contexts, and entries in contexts that also hold those of others.
 *
 * @module
 */

import { erasesMetadataName } from "../../../core/erasure.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { Member } from "../../../readers/conversation.ts";
import type { Copies } from "../../../readers/formats/format.ts";
import { sequencesOf } from "../../../readers/formats/otel/trace-reader.ts";
import type { PlacedRecord, Span, Trace } from "../../../readers/formats/otel/trace.ts";
import { type Range, rangesOf } from "./ranges.ts";

export interface ContextState {
  readonly size: bigint;
  readonly isErased: boolean;
}

/** A context that is not erased, although it may be about the same chat or person. */
export interface Stay {
  readonly contextId: string;
  readonly why: string;
  /** Set if the reason is about some of its entries only. */
  readonly usersEntries?: UsersEntries;
  /** Set if the list has it for the user. */
  readonly isListed?: true;
  /** It makes the erasure incomplete, unless the request keeps what is related. */
  readonly gap?: string;
}

/** Entries outside its chats that are known to be the subject's. `shared` ones have other contents too, as a fork does. */
export interface KnownCopy extends Range {
  readonly contextId: string;
  readonly kind: "items" | "logs" | "shared";
}

/** The keys of store items, and the sequences of log records. */
export interface UsersEntries {
  readonly keys: Set<string>;
  readonly sequences: Set<bigint>;
}

/** One step of a plan. The state of a member is that before it was read. */
export interface Part extends Partial<ContextState & Pick<Member, "isWithheld" | "sharedWith">> {
  readonly contextId: string;
  readonly role: Member["role"] | Copies["role"] | "items" | "chosen";
  /** In the order of their erasure. Missing if the whole context is erased. */
  readonly ranges?: readonly Range[];
  /** For the report of a whole context without `size`, which is erased even if it has grown. */
  readonly entries?: bigint | undefined;
  /** Of a trace that names the request's user: the contexts that its services have for the conversation. */
  readonly userAt?: readonly string[];
  /** Of records outside conversations: the folders of the services that name the request's user. */
  readonly services?: readonly string[];
  /** Of a trace: the users that the planned records name. */
  readonly users?: readonly string[];
  /** Of a trace: the provider's ids of the conversation's answers. */
  readonly responseIds?: readonly string[];
  /** True if a repeated erasure needs it to find the earlier parts. */
  readonly leadsToRest?: boolean;
  /** True if only its entries lead to other parts. */
  readonly hasPointers?: boolean;
  /** Of a part outside conversations: true if it leads to a conversation, and so is erased after these. */
  readonly isLast?: boolean;
  /** Of a trace that is erased whole: the users of its other records. */
  readonly otherUsers?: readonly string[];
  /** The spans of a shared trace that stay although no other conversation has them. */
  readonly commonSpans?: number;
}

/** Returns a conversation's records in a shared trace. Those that name it or the user come last, and parents after children. */
export function ownRecords({ spans, logs }: Trace, segment: string): Pick<Part, "ranges" | "commonSpans"> {
  const [others, own] = [spans.filter(({ conversation }) => conversation !== segment), new Set<Span>()];
  const contested = new Set(others.map(({ id }) => id));
  // Neither a log record nor a second span with its parent's id may take a span from another conversation.
  const inherits = ({ parent }: Span): boolean =>
    parent?.conversation === undefined || (own.has(parent) && !contested.has(parent.id));
  for (const span of spans)
    if (span.conversation === segment && (span.named === segment || inherits(span))) own.add(span);
  const rank = (record: PlacedRecord): number =>
    Number(record.named === segment) + Number(record.user !== undefined);
  const records = [...own].toReversed().flatMap((span) => [...span.logs, span]);
  const all = [...records, ...logs.filter(({ named }) => named === segment)]
    .filter(({ named = segment }) => named === segment)
    .toSorted((a, b) => rank(a) - rank(b));
  const sequences = new Set(all.flatMap(sequencesOf));
  return {
    ranges: rangesOf(sequences),
    commonSpans: spans.filter((span) => (span.conversation ?? segment) === segment && !own.has(span)).length,
  };
}

export function hasContents({ erased, metadata }: Entry): boolean {
  return erased === undefined && !(erasesMetadataName in metadata);
}

export function hasEntry({ ranges }: Part, sequence: bigint): boolean {
  return ranges?.some(({ from, to }) => from <= sequence && sequence <= to) ?? true;
}

/** Returns the contexts that the parts erase whole, in their order. */
export function wholeContextsOf(parts: readonly Part[]): Set<string> {
  return new Set(parts.filter(({ ranges }) => ranges === undefined).map(({ contextId }) => contextId));
}

export function contextsOf(parts: readonly { readonly contextId: string }[]): Set<string> {
  return new Set(parts.map(({ contextId }) => contextId));
}

/** A plan with such a part is refused. */
export function hasWithheldPart(parts: readonly Part[]): boolean {
  return parts.some(({ isWithheld }) => isWithheld === true);
}
