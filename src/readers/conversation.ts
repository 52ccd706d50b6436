/**
 * A conversation, whichever framework or tracer has stored it.
 *
 * @module
 */

import { type NameTable, noNames, type ServiceNames } from "../core/attribute-names.ts";
import type { StoredFeedback } from "./feedback/record.ts";
import type { SetTitle } from "./feedback/titles.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { Caveat } from "./caveat.ts";
import type { Conversation as Contents } from "./formats/conversation-reader.ts";
import type { MemberRole } from "./formats/format.ts";
import type { Span } from "./formats/otel/trace.ts";
import type { Format } from "./formats/recognise.ts";
import type { StoredMessage } from "./message.ts";

export type ConversationSource = Format | "otel";

/** The entries that a caller may read: those of a server, of a client or of an evidence file. */
export interface ConversationPort {
  /**
   * Yields the entries after a sequence in order, erased ones too; none if the context does not exist. `isProbe` is true if no
   * entry or list says that the context exists.
   */
  entries(contextId: string, after: bigint, isProbe?: boolean): AsyncIterable<Entry>;
  /** Yields the ids of the contexts with a prefix, in byte order. */
  contexts(prefix: string): AsyncIterable<string>;
  /** Returns at least the operator's attribute names for the records in a context. Without it there are none. */
  attributeNames?(contextId: string): Promise<NameTable>;
  /** Is told the services of each trace that is read, as parts of a context id. */
  noteServices?(services: readonly string[]): void;
  /** Is told the contexts that will probably be read next from their start, in order. */
  expect?(contextIds: readonly string[]): void;
  /** Where `sampleOf` may keep its result for a context that begins with split values, which take long to read. */
  readonly splitSamples?: Map<string, Entry[]> | undefined;
}

export async function attributeNamesOf(port: ConversationPort, contextId: string): Promise<NameTable> {
  return (await port.attributeNames?.(contextId)) ?? noNames;
}

export interface PortOptions {
  readonly signal?: AbortSignal;
  /** Called with the nodes of a cluster that have not answered a list. Contexts that only they store are not listed. */
  readonly onUnanswered?: (nodes: readonly string[]) => void;
}

/** The entries that tell the format of a context. A port's first page has no more, unless it is that of an expected trace. */
export const sampleEntries = 32;

/** A context that belongs to a conversation. */
export interface Member {
  readonly contextId: string;
  readonly role: MemberRole;
  /** True if the caller may not read it, so that it is not known to belong to the conversation. */
  readonly isWithheld?: boolean;
  /** Of a trace: the ids of the other conversations that its records name. */
  readonly sharedWith: readonly string[];
}

export type ReadMember = Member &
  Pick<Contents, "size" | "updatedAtNs" | "erased" | "gaps" | "unreadable" | "foreign">;

export interface PlacedMessage extends StoredMessage {
  readonly contextId: string;
  /** In a chat that is stored and traced: the traced messages that this one stands for. */
  readonly tracedCopies?: readonly PlacedMessage[];
}

/** What a reader says of some turns. If it says the opposite of others, these may change each other, and there is no resume point. */
export type Claim = readonly [subject: string, isTrue: boolean];

export interface Conversation {
  /** The id of its main context. */
  readonly id: string;
  readonly source: ConversationSource;
  /** The first of `users`. */
  readonly user: string | undefined;
  /** The id of each person that an entry names, once. */
  readonly users: readonly string[];
  /** The main context is the first. */
  readonly members: readonly ReadMember[];
  /** Each message once, in order. Only one message has the tokens of a model call. */
  readonly messages: readonly PlacedMessage[];
  /** Of its traces, also those of other conversations. Parents come before their children. */
  readonly spans?: readonly Span[];
  /** True if the history refers to earlier messages that are erased. */
  readonly lacksBeginning: boolean;
  /** True if its reader knows that each turn only goes on from the one before. Only such a conversation gets a resume point. */
  readonly isLinear?: boolean | undefined;
  /** What its reader has learned from some turns and applies to others. A reading from a resume point must learn the same. */
  readonly lessons?: readonly string[] | undefined;
  readonly claims?: readonly Claim[] | undefined;
  readonly caveats: readonly Caveat[];
  /** The operator's own attribute names for the services of its traces. */
  readonly attributeNames?: readonly ServiceNames[] | undefined;
  /** The results of evaluations that its traces have. */
  readonly evaluations?: readonly StoredFeedback[];
  /** With the evaluations. Only `withFeedback` reads it. */
  readonly feedback?: readonly StoredFeedback[];
  /** The name that its source has for it. */
  readonly title?: string | undefined;
  /** The newest title of SetTitle. Only `withFeedback` reads it. */
  readonly setTitle?: SetTitle | undefined;
  /** The paths of the files that a coding agent's editing tools have changed. */
  readonly changedFiles?: readonly string[] | undefined;
  /** The folder in which a coding agent was started. */
  readonly project?: string | undefined;
}

/** What the entries of its members tell. */
export type Told = Omit<Conversation, "id" | "source" | "user" | "members">;
