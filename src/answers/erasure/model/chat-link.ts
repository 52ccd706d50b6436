/**
 * The conversations of a chat are joined by their contents, so the erasure of one would cut the link to the others. A link keeps that link. It has ids,
 * times and hashes of ids, and nothing that is derived from a message's text.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import { sha256Hex } from "../../../system/sha256.ts";
import type { ConversationSource } from "../../../readers/conversation.ts";
import { isDistinctive, markAt } from "../../../readers/twins/step-marks.ts";

export interface LinkedConversation {
  readonly id: string;
  readonly source?: ConversationSource | undefined;
  /** The newest sequence of its main context. */
  readonly size: number;
  /** As `digestOf` returns them. */
  readonly users: readonly string[];
  /** Set if these are only a `scope` of Pydantic AI, which a team may have too. */
  readonly hasOnlyScope?: true;
}

/** A chat just before the erasure of a conversation. */
export interface ChatLink {
  readonly atMs: number;
  /** Traces that had arrived by then are those of an earlier use of the id. Set only with a conversation that was matched later. */
  readonly sinceMs?: number | undefined;
  readonly conversations: readonly LinkedConversation[];
  /** The namesakes that may belong to it too. */
  readonly doubtful: readonly string[];
  /** The namesakes with a near prefix that are other chats. Missing if the namesakes were not compared. */
  readonly unrelated?: readonly string[] | undefined;
  /** As `randomIdMarksOf` returns them, for the last steps of the stored chat. Late spans have them too. */
  readonly marks: readonly number[];
  /** The marks of older steps that an earlier link of another user has too, as cached responses do. Missing if there are none. */
  readonly cachedMarks?: readonly number[] | undefined;
}

export interface StoredLink extends ChatLink {
  /** Of its first entry. */
  readonly sequence: number;
}

/** Anyone can test guesses against it, so that of a user is stored only sealed. */
export function digestOf(text: string): string {
  return sha256Hex(`converge-ledger/halves\n${text}`).slice(0, 32);
}

export function usersOfLink({ conversations }: ChatLink): Set<string> {
  return new Set(conversations.flatMap(({ users }) => users));
}

export function storedUsersOf({ conversations }: ChatLink): string[] {
  return conversations.flatMap((each) => (isTraced(each) ? [] : each.users));
}

export function storedChatOf({ conversations }: ChatLink): LinkedConversation | undefined {
  return conversations.find((each) => !isTraced(each));
}

export function namesUser(link: ChatLink, user: string): boolean {
  return usersOfLink(link).has(digestOf(user));
}

export function isStored(link: ChatLink): link is StoredLink {
  return "sequence" in link;
}

export function hasConversation({ conversations }: ChatLink, id: string): boolean {
  return conversations.some((each) => each.id === id);
}

export function isTraced({ source }: Pick<LinkedConversation, "source">): boolean {
  return source === "otel";
}

/** Returns the hashes of the ids that a provider has drawn for responses and tool calls. */
export function randomIdMarksOf({ steps }: Row): number[] {
  return steps
    .flatMap(({ marks }) => [marks[markAt.responseId] ?? 0, marks[markAt.callId] ?? 0])
    .filter(isDistinctive);
}
