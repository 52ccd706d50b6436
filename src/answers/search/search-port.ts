/**
 * The request and the answer of a search, for all protocols.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import type { Vector } from "../../core/vector.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import type { StepFields } from "../../readers/rows/step-field-names.ts";

export interface SearchRequest {
  readonly selection: Selection;
  /** Only this conversation: its id, any of its contexts, or the last part of its id. */
  readonly conversation?: string | undefined;
  /** Only the conversations that name this user. */
  readonly user?: string | undefined;
  /** Only the selected contexts that begin with one of these. Empty for all. */
  readonly prefixes?: readonly string[] | undefined;
  /** `conversation` for only the first hit of each. */
  readonly groupBy?: string | undefined;
  /** 0 means the default. */
  readonly limit: number;
  /** Entries on each side of a hit. */
  readonly around: number;
  /** True for only the newest entry of each key in a context. */
  readonly newest: boolean;
  /** True to mark replaced hits, and in a ranked search to put their current versions before them. */
  readonly current?: boolean | undefined;
  readonly near: boolean;
  /** The caller's embedding of the question. */
  readonly vector?: Vector | undefined;
  /** True to rank by words alone. */
  readonly withoutMeaning?: boolean | undefined;
  /** True to put what users and assistants have said before all other hits of a text. */
  readonly messagesFirst?: boolean | undefined;
  /** Empty for the first page. */
  readonly pageToken: string;
  /** Counts the bytes of entries in memory, like `GetInput.hold`. */
  readonly hold: (bytes: number) => void;
}

/** An entry that was read from the ledger. */
export interface ReadEntry {
  readonly entry: Entry;
  readonly stored: StoredEntry;
}

export interface FoundEntry extends ReadEntry {
  readonly excerpt: string;
  /** True if payload and metadata are left out because of their size. */
  readonly isShortened: boolean;
}

/** A hit without its neighbours. */
export interface Match {
  readonly contextId: string;
  readonly found: FoundEntry;
  readonly score: number;
  /** The id that the list of conversations shows. */
  readonly conversation?: string;
  /** The first selected steps of the entry, if the selection is about steps. */
  readonly steps?: readonly StepFields[] | undefined;
  /** The current version of a replaced entry, as `CONTEXT@SEQUENCE`. */
  readonly replacedBy?: string;
  /** True if that version only withdraws the entry. */
  readonly retired?: boolean;
}

export interface Hit extends Match {
  /** In a grouped search: the conversation's title or first question, and its user. */
  readonly title?: string;
  readonly user?: string;
  /** In the order of their sequences. */
  readonly before: readonly FoundEntry[];
  readonly after: readonly FoundEntry[];
}

export interface SearchResult {
  readonly hits: readonly Hit[];
  /** Why entries were not searched; empty if the answer is complete. */
  readonly gaps: readonly string[];
  /** Empty on the last page. */
  readonly nextPageToken: string;
}
