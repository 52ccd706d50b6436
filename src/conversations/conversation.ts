/**
 * A conversation, whichever framework or tracer has stored it.
 *
 * @module
 */

import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { StoredMessage } from "./formats/format-reader.ts";
import type { Format } from "./formats/recognise.ts";

export type ConversationSource = Format | "otel";

/** The entries that a caller may read: those of a server, of a client or of an evidence file. */
export interface ConversationPort {
  /** Yields the entries after a sequence in order, erased ones too; none if the context does not exist. */
  entries(contextId: string, after: bigint): AsyncIterable<Entry>;
  /** Yields the ids of the contexts with a prefix, in byte order. */
  contexts(prefix: string): AsyncIterable<string>;
}

/** A context that belongs to a conversation. */
export interface Member {
  readonly contextId: string;
  readonly role: "main" | "subgraph" | "subagent" | "trace";
  /** Of a trace: the ids of the other conversations that its records name. */
  readonly sharedWith: readonly string[];
}

export interface ReadMember extends Member {
  /** The last sequence that was read. */
  readonly size: bigint;
  readonly erased: number;
  /** The sequences of the framework's entries that cannot be decoded. */
  readonly unreadable: readonly bigint[];
}

export interface PlacedMessage extends StoredMessage {
  readonly contextId: string;
}

export interface Conversation {
  /** The id of its main context. */
  readonly id: string;
  readonly source: ConversationSource;
  readonly user: string | undefined;
  /** The main context is the first. */
  readonly members: readonly ReadMember[];
  /** Each message once, in order. Only one message has the tokens of a model call. */
  readonly messages: readonly PlacedMessage[];
  /** True if the history refers to earlier messages that are erased. */
  readonly lacksBeginning: boolean;
}
