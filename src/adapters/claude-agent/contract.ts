/**
 * The shapes that the Claude Agent SDK gives to a session store, so that the adapter need not import it.
 *
 * @module
 */

export interface SessionKey {
  projectKey: string;
  sessionId: string;
  /** Names the transcript of a subagent. */
  subpath?: string;
}

/** One line of a transcript. */
export interface SessionEntry {
  type: string;
  uuid?: string;
  timestamp?: string;
  [field: string]: unknown;
}

export interface ListedSession {
  sessionId: string;
  /** Milliseconds since 1970, by the clock of the ledger. */
  mtime: number;
}

export interface SessionSummary extends ListedSession {
  data: Record<string, unknown>;
}

export type FoldSummary = (
  previous: SessionSummary | undefined,
  key: SessionKey,
  entries: SessionEntry[],
) => SessionSummary;
