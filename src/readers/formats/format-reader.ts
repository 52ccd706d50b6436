/**
 * What the reader of one framework's entries gets and gives.
 *
 * @module
 */

import type { Caveat } from "../caveat.ts";
import type { Source, StoredMessage } from "../message.ts";
import type { EntryUsers } from "./entry-users.ts";

/** An entry that is not erased, with the whole payload of a split value. */
export interface StoredValue extends Source {
  readonly key: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly payload: Uint8Array;
}

/** `foreign`: the entry is not the framework's. `unreadable`: it has the framework's key, but its payload cannot be decoded. */
export type Outcome = "read" | "foreign" | "unreadable";

export interface History {
  readonly messages: readonly StoredMessage[];
  /** The ids of the people, where the framework stores them. */
  readonly users?: Iterable<string | undefined>;
  /** Set by a format in which each turn may name another of `users`. */
  readonly entryUsers?: EntryUsers;
  /** Stands in for the user if no context of the conversation names one. */
  readonly owner?: string | undefined;
  /** True if an entry refers to messages that were not added: they are erased, or stand before the first added entry. */
  readonly lacksBeginning?: boolean;
  /** As in `Conversation`. */
  readonly isLinear?: boolean;
  /** As in `Conversation`. */
  readonly lessons?: readonly string[] | undefined;
  readonly caveats?: Iterable<Caveat>;
  /** The name that the program or the user has given the conversation. */
  readonly title?: string | undefined;
  /** The paths of the files that a coding agent's editing tools have changed. */
  readonly changedFiles?: readonly string[] | undefined;
  /** The folder in which a coding agent was started. */
  readonly project?: string | undefined;
  /** The ids of the subagents that should have transcripts of their own. */
  readonly subagents?: readonly string[] | undefined;
  /** Model calls of subagents. Each counts only if no context of the conversation has a message with its `originId`. */
  readonly relayedCalls?: readonly StoredMessage[] | undefined;
  /** The milliseconds of the tool calls whose messages are in another context of the conversation, by the id of the call. */
  readonly toolDurations?: ReadonlyMap<string, number> | undefined;
}

export interface HistoryOptions {
  /** True if entries are withheld, so that a message counts without the entry that would refer to it. */
  readonly isExtract?: boolean | undefined;
  /** True if the entries begin at a resume point. What they repeat of earlier turns comes first, and need not be complete. */
  readonly isResumed?: boolean | undefined;
  /** True if only the users and the owner are wanted. A reader may then leave out the rest. */
  readonly isForUsers?: boolean | undefined;
}

export interface FormatReader {
  /**
   * The stored size of what the reader has kept of all values so far, for a reader that drops repeated history. Limits count
   * this. Without it, they count every value in full. A payload is a view of a larger buffer, so such a reader keeps copies.
   */
  readonly keptBytes?: number | undefined;
  /** What `history` keeps so that its next call has less to do. It is no part of `keptBytes`. */
  readonly toldBytes?: number;
  /** Frees what `toldBytes` counts. */
  dropTelling?(): void;
  /** Of an abridging reader whose entries may have many messages. Limits count them like entries. */
  readonly keptMessages?: number | undefined;
  /** True if a page may have written some of the values, which only their last entry tells. */
  readonly hasUntrustedValues?: boolean;
  add(value: StoredValue): Outcome;
  /** Is called in the place of `add` for an erased entry. */
  addErased?(): void;
  history(options?: HistoryOptions): History;
}
