/**
 * A chat of the subject, and the plan of each of its conversations: the stored one and the traced ones.
 *
 * @module
 */

import type { ConversationSource } from "../../../readers/conversation.ts";
import type { Person } from "../shared-ids/person.ts";
import type { ChatLink } from "./chat-link.ts";
import type { Part, Stay } from "./parts.ts";

export interface Chat {
  /** As it was given or listed. */
  readonly id: string;
  /** In an order that can be interrupted. */
  readonly plans: readonly Plan[];
  readonly stays: readonly Stay[];
  /** A conversation of the chat as it is today. Missing if only links lead to the chat. */
  readonly currentId: string | undefined;
  readonly links: readonly ChatLink[];
  /** The links of other chats that name a conversation of this one. */
  readonly otherLinks: readonly ChatLink[];
  /** The conversations that go whole, and that the list has as chats without a user, as after the deletion of their stored chat. */
  readonly idsWithoutUser: readonly string[];
}

export interface ChatConversation {
  readonly plan: Plan;
  /** True if the request names it by its id, and so stands for its users if it is a stored chat. */
  readonly standsForUsers?: boolean;
  /** The users that it names, if they have been read. */
  readonly users?: string[];
  /** True if the request has its id, or a user that its own entries name. */
  readonly isNamed: boolean;
  /** True for traces that belong to the chat only by its user and its id. */
  readonly isUnjoined?: boolean;
}

export interface TraceFacts {
  /** By the server's clock. */
  readonly arrivalMs: number;
  readonly startMs: number;
  readonly users: readonly string[];
  readonly responseIds: readonly string[];
}

export type TraceFilter = (trace: TraceFacts) => boolean;

/** What is known of a conversation, although its main context may not tell. */
export interface Start {
  readonly id: string;
  readonly source?: ConversationSource | undefined;
  readonly trace?: string | undefined;
  /** The trace that shows best that this is the traced conversation of a chat. It is erased after the others. */
  readonly lastTrace?: string | undefined;
  /** Selects the traces to erase, besides those that name the request's user. */
  readonly takes?: TraceFilter | undefined;
  /** Set once `takes` has refused traces. Later plans then keep the contexts that list them, even if those traces are gone. */
  readonly refusedTraces?: readonly Part[] | undefined;
}

export interface Plan extends Start {
  /** In the order of their erasure. */
  readonly parts: readonly Part[];
  readonly otherUsers?: readonly string[];
  /** True if `takes` has refused a trace. The contexts that list the traces then stay too. */
  readonly keepsTraces?: boolean;
  /** Its delegates, feedback and regrouped traces that may also be those of others. */
  readonly stays?: readonly Stay[];
  /** Set if other people's turns are to be spared. */
  readonly person?: Person;
  /** The number of traces, and parts of traces, that stay because they are other people's. Missing if there are none. */
  readonly sparedTurns?: number;
  readonly doubtfulTurns?: readonly Stay[];
  /** Those of `refusedTraces` that lose turns, and the person as compared with them. */
  readonly quotingTraces?: { readonly contextIds: ReadonlySet<string>; readonly person: Person };
  /** Those of `refusedTraces` that stay, and may have the person's words. */
  readonly doubtfulRefused?: readonly Stay[];
}

export function plansOf(chats: readonly Chat[]): Plan[] {
  return chats.flatMap(({ plans }) => plans);
}

export function partsOf(chats: readonly Chat[]): Part[] {
  return plansOf(chats).flatMap(({ parts }) => parts);
}
