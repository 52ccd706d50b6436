/**
 * What a format tells the list of senders.
 *
 * @module
 */

import type { Caveat } from "../caveat.ts";
import type { Sample } from "./format.ts";

export type Fact = "text" | "user" | "conversation-id" | "tokens" | "model";

/** How a sender supplies each fact, without a full stop. A fact without a remedy is not expected of the format. */
export type Remedies = Readonly<Partial<Record<Fact, string>>>;

export interface SenderGuide {
  readonly remedies: Remedies;
  /** Matches what follows the sender's prefix in the ids of its contexts. Missing if that is only the last segment. */
  readonly ownPart?: RegExp;
  /** Tells if an entry shows that the last folder of its context is the user, and so no part of the sender's prefix. */
  readonly showsUserFolder?: (entry: Sample) => boolean;
}

export interface Lack {
  readonly kind: Fact | "format" | "messages" | "access" | "cache" | Exclude<Caveat["kind"], "unknown">;
  readonly cause: string;
  readonly remedy: string;
}

/** For `PREFIX/PROJECT/SESSION`. A coding agent has no setting for a user or for tokens. */
export const codingAgentGuide: SenderGuide = { remedies: {}, ownPart: /(?<=\/)[^/]+\/[^/]+$/ };
