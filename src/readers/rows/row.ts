/**
 * The reader's result for one conversation, without its messages. A chat that is stored and traced has a row for each half.
 *
 * @module
 */

import type { ConversationSource } from "../conversation.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { HistoryMarks } from "../overlaps/history-marks.ts";
import type { Overlap } from "../overlaps/overlap.ts";
import type { StepRow } from "./step-rows.ts";

/** The conversations of the same name on the other side: traced ones for a stored one, and the reverse. */
export interface Relatives {
  /** The other halves of the same chat, the stored one first. */
  readonly twins: readonly string[];
  /** Not known to be the same chat, nor to be another. A count compares their steps too. */
  readonly doubtful: readonly string[];
}

export const noRelatives: Relatives = { twins: [], doubtful: [] };

export function relativeIdsOf({ twins, doubtful }: Relatives): string[] {
  return [...twins, ...doubtful];
}

/** The reason why a row lacks steps. */
export interface RowGap {
  readonly cause: "damaged" | "too-large" | "undecodable";
  readonly text: string;
}

export interface Row extends Relatives {
  /**
   * `part`: the context is a store or belongs to another conversation, and the row only notes the contexts that this depends on. `emptied`: an
   * erasure has left only the ids. Questions get neither.
   */
  readonly kind: "conversation" | "part" | "emptied";
  /** The main context. */
  readonly id: string;
  /** Undefined if a gap hides it, and for the other kinds. */
  readonly source: ConversationSource | undefined;
  readonly users: readonly string[];
  /** The main context is the first. */
  readonly members: readonly string[];
  /** Set on a stored row with further members, none of which can be a conversation of its own. */
  readonly ownsMembers?: true | undefined;
  /** The other contexts that the reader has looked at, whether they exist or not. */
  readonly probed: readonly string[];
  /** The prefixes whose contexts the reader has listed. */
  readonly listed: readonly string[];
  /** The services of the traces that the reader has looked at, as parts of a context id. Their attribute names may change. */
  readonly services?: readonly string[] | undefined;
  readonly steps: readonly StepRow[];
  /** The agents and applications that its spans name, and its id does not. */
  readonly agents?: readonly string[] | undefined;
  /** The services that have sent its calls, apart from that of its id. */
  readonly senders?: readonly string[] | undefined;
  readonly history?: HistoryMarks | undefined;
  /** Missing if there are none, and in a row that was just read. */
  readonly overlaps?: readonly Overlap[] | undefined;
  /** Why steps or their tokens may be lacking. */
  readonly notices: readonly string[];
  readonly gap?: RowGap | undefined;
  /** Set on a stored row that an earlier revision of the catalog has read. */
  readonly isOutdated?: true | undefined;
  /**
   * The only twin, if its steps count in the place of all of this row. It has the steps that count, with the origins of the
   * stored ones and without marks. Only a row from the store has it.
   */
  readonly standIn?: Row | undefined;
}

/** The fields that only a list needs, of this half alone. */
export interface Line {
  readonly summary: ConversationSummary;
  /** False if it has only instructions or embeddings. */
  readonly hasTalk: boolean;
  /** Names the entries that the reader could not look into. Empty if there are none. */
  readonly unread: string;
  /** The times of messages at which it has no step. */
  readonly otherTimesMs: readonly number[];
  /** Sorted. Missing if there are none. */
  readonly changedFiles?: readonly string[];
  /** Only if unrelated users share the conversation, or may do so in a part that was not read. */
  readonly byUser?: readonly UserExcerpts[];
  /** When its title was last set or taken back. */
  readonly titleSetAtNs?: bigint;
  /** If an answer is due: until when it counts as running. */
  readonly runsUntilMs?: number;
}

export const excerptFields = ["firstQuestion", "lastAnswer", "lastError", "waitsFor"] as const;

export type Excerpts = Pick<ConversationSummary, (typeof excerptFields)[number]>;

export interface UserExcerpts extends Excerpts {
  readonly user: string;
}

export interface ListedRow extends Row {
  readonly line: Line;
}
