/** The readers and the page of version 0.4.0. */

import type { Hasher } from "../src/core/hasher.ts";
import type { ConversationMessage } from "../src/gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "../src/readers/conversation.ts";
import type { SignedContext } from "../src/answers/evidence/open.ts";

export interface FrozenConversation {
  readonly conversation: Pick<Conversation, "user" | "lacksBeginning" | "members">;
  readonly messages: readonly ConversationMessage[];
  readonly contexts: readonly { readonly contextId: string }[];
  readonly missing: readonly string[];
}

/** Rejects with its own copy of LedgerError. */
export function openConversation(
  signed: readonly SignedContext[],
  hasher: Hasher,
): Promise<FrozenConversation>;
export function pageOf(proven: FrozenConversation): string;
