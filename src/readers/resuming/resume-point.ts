/**
 * All that the next row of a running conversation needs of its earlier turns. It has no messages and no readers.
 *
 * @module
 */

import type { NamingSpan } from "../agents.ts";
import type { ConversationSource } from "../conversation.ts";
import type { StoredFeedback } from "../feedback/record.ts";
import type { LastEntry } from "../read-progress.ts";
import type { Row } from "../rows/row.ts";
import type { StepRow } from "../rows/step-rows.ts";

/** The turns that are not read again. */
export interface ClosedTurns {
  /** The sequence in the main context after which the next turn begins. */
  readonly end: bigint;
  /** By id, in the order of the turns. */
  readonly traces: ReadonlyMap<string, LastEntry>;
  readonly steps: readonly StepRow[];
  /** Of the steps that have one, as it was reported. Their rows have it rounded. */
  readonly costs: readonly number[];
  /** As in `Line`. */
  readonly otherTimesMs: readonly number[];
  /** One for each agent and project. */
  readonly namingSpans: readonly NamingSpan[];
  /** The keys of the thumbs and notes that the steps have counted. */
  readonly feedback: ReadonlySet<string>;
  /** The traces whose contexts of feedback each reading has to read. */
  readonly feedbackOwnerIds: readonly string[];
  /** Without their explanations. */
  readonly evaluations: readonly StoredFeedback[];
  /** Of each id in a message, and of each message that a state may repeat. */
  readonly digests: readonly number[];
  /** The size of the messages. */
  readonly bytes: number;
}

export interface ResumePoint extends Pick<Row, "id" | "users"> {
  readonly source: ConversationSource;
  readonly closed: ClosedTurns;
  /** Those of the turn after the closed ones. It is read again, so that the reader sees how the next one follows it. */
  readonly overlap: readonly StepRow[];
  /** The traces of the turns that are not closed. */
  readonly openTraces: readonly string[];
  /** Of the main context. */
  readonly last: LastEntry;
  readonly namesVersion: number;
  /** What a row says of all turns together, such as its caveats, and the reader's lessons. The further turns must say the same. */
  readonly traits: string;
  /** Those of all turns so far, by the digest of their subject. */
  readonly claims: ReadonlyMap<number, boolean>;
  readonly services: readonly string[];
  readonly ownsMembers: boolean;
  readonly firstQuestion: string;
  readonly updatedAtNs: bigint;
}

export const noClosedTurns: ClosedTurns = {
  end: 0n,
  traces: new Map(),
  steps: [],
  costs: [],
  otherTimesMs: [],
  namingSpans: [],
  feedback: new Set(),
  feedbackOwnerIds: [],
  evaluations: [],
  digests: [],
  bytes: 0,
};
