import { create } from "@bufbuild/protobuf";
import { EntrySchema } from "../../../gen/converge/context/v1/context_pb.ts";
import { attributeNamesOf, type ConversationPort } from "../../../readers/conversation.ts";
import type { ErasureMarker } from "../late/marker.ts";
import type { ErasurePort } from "../model/port.ts";
import { type Range, rangesOf } from "../model/ranges.ts";

/** Entries that belong to another entry by a stored link, and may repeat its text. */
export interface Attachment extends Range {
  readonly contextId: string;
  /** Set if they must not be erased. */
  readonly whyStays?: string | undefined;
}

/** The entry whose attachments are looked for. It may be erased already. */
export interface Subject {
  readonly contextId: string;
  readonly sequence: bigint;
}

export interface Search {
  /** It may read every context. */
  readonly port: ErasurePort;
  readonly addMarker: (marker: Pick<ErasureMarker, "message" | "folders">) => Promise<void>;
}

/** Returns the name under which an erasure leaves what its repetition must know. */
export function nameOf({ contextId, sequence }: Subject): string {
  return `entry:${contextId}@${sequence}`;
}

export function attachmentsAt(contextId: string, sequences: Iterable<bigint>): Attachment[] {
  const ascending = [...new Set(sequences)].sort((a, b) => Number(a - b));
  return rangesOf(ascending).map((range) => ({ ...range, contextId }));
}

/** Returns a port in which the subject is erased. */
export function withoutEntry(port: ConversationPort, subject: Subject): ConversationPort {
  return {
    attributeNames: (contextId) => attributeNamesOf(port, contextId),
    contexts: (prefix) => port.contexts(prefix),
    async *entries(contextId, after, isProbe) {
      for await (const entry of port.entries(contextId, after, isProbe)) {
        const { sequence, appendedAtNs, contentHash } = entry;
        const isSubject = contextId === subject.contextId && sequence === subject.sequence;
        yield isSubject ? create(EntrySchema, { sequence, appendedAtNs, contentHash, erased: {} }) : entry;
      }
    },
  };
}
