/**
 * The list of a user's chats, their titles and their votes. The server derives all of them from the chats' conversations.
 *
 * @module
 */

import { type ConversationSummary, type LedgerClient, readFailure } from "../../../client/index.ts";
import { checkOptions } from "../../../client/options.ts";
import { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { isSilentNodesGap } from "../../../core/parsed-sentences.ts";
import { faultOfTitle, normalizedTitle } from "../../../core/title.ts";
import { userVoteName } from "../../../core/user-vote.ts";
import { idOf, nameOf } from "../../names.ts";
import { chatIdIn, keys } from "./layout.ts";
import { ChatRefusal } from "./refusal.ts";
import { checkedId } from "./request.ts";

export interface ChatListOptions {
  /** What the user has typed so far. Each word must begin a word of the title or of any message. */
  readonly text?: string | undefined;
  /** `nextPageToken` of the page before, which had the same `text`. */
  readonly pageToken?: string | undefined;
  /** At most this many, up to 1,000: 20 unless given. */
  readonly limit?: number | undefined;
}

export interface ListedChat {
  readonly id: string;
  /** The title that was set, or else the beginning of the first question. Empty if no question has text. */
  readonly title: string;
  /** The time of the chat's newest entry. A title or a vote does not change it. */
  readonly updatedAt: Date;
}

export interface ChatList {
  readonly chats: ListedChat[];
  /** Empty on the last page. */
  readonly nextPageToken: string;
}

export type Vote = "up" | "down";

export interface ChatDirectory {
  /** Returns a page of the user's chats, the last changed first. */
  list(options?: ChatListOptions): Promise<ChatList>;
  /** Sets a title of at most 200 characters. An empty one returns to the first question. */
  rename(id: string, title: string): Promise<void>;
  /** Replaces the user's vote on a message. `null` withdraws it. */
  vote(id: string, messageId: string, vote: Vote | null): Promise<void>;
  /** Returns the user's votes by the ids of their messages, on all branches. */
  votes(id: string): Promise<Record<string, Vote>>;
}

interface DirectoryParts {
  readonly ledger: LedgerClient;
  readonly userPrefix: () => Promise<string>;
  readonly contextOf: (id: string) => Promise<string>;
  readonly onError: (error: unknown) => void;
}

export function chatDirectory(parts: DirectoryParts): ChatDirectory {
  const { ledger, contextOf } = parts;
  return {
    list: (options = {}) => listChats(parts, options),
    async rename(id, title) {
      await ledger.setTitle(await contextOf(id), checkedTitle(title)).catch(refuse);
    },
    async vote(id, messageId, vote) {
      if (vote !== "up" && vote !== "down" && vote !== null)
        throw new ChatRefusal(400, 'vote is not known: give "up", "down", or null to withdraw it');
      const thumb = {
        name: userVoteName,
        messageId: checkedId("messageId", messageId),
        thumb: vote ?? "none",
      } as const;
      await ledger.addFeedback(await contextOf(id), thumb).catch(refuse);
    },
    async votes(id) {
      const items = await ledger.feedback(await contextOf(id)).catch(noneIfMissing);
      return Object.fromEntries(
        items.flatMap(({ name, messageId, thumb }) =>
          name === userVoteName && messageId !== undefined && (thumb === "up" || thumb === "down")
            ? [[messageId, thumb]]
            : [],
        ),
      );
    },
  };
}

export function checkedTitle(given: unknown): string {
  if (typeof given !== "string")
    throw new ChatRefusal(400, `title is of type ${typeof given}: give text, or "" for the first question`);
  const title = normalizedTitle(given);
  const fault = faultOfTitle(title);
  if (fault !== undefined) throw new ChatRefusal(400, `${fault}: give one short line`);
  return title;
}

async function listChats(
  { ledger, userPrefix, onError }: DirectoryParts,
  options: ChatListOptions,
): Promise<ChatList> {
  checkOptions("list", options, { text: true, pageToken: true, limit: true });
  const { text = "", pageToken = "", limit = limits.conversationsDefault } = options;
  for (const [name, value] of Object.entries({ text, pageToken }))
    if (typeof value !== "string")
      throw new ChatRefusal(400, `${name} is of type ${typeof value}: give text`);
  if (!Number.isInteger(limit) || limit < 1 || limit > limits.conversationsMax)
    throw new ChatRefusal(
      400,
      `limit is out of range: give a whole number from 1 to ${limits.conversationsMax}`,
    );
  const prefix = await userPrefix();
  const { conversations, nextPageToken, gaps } = await ledger
    .conversations({ prefix, text: text.trim() || undefined, asTyped: true, pageToken, limit })
    .catch(refuse);
  const silence = gaps.find(isSilentNodesGap);
  if (silence !== undefined)
    throw new LedgerError("UNAVAILABLE", silence, { reason: "SCAN_INCOMPLETE", remedy: "retry later" });
  // Any other gap is of one chat, and may last. It must not hide the others.
  if (gaps.length > 0) onError(new Error(`the list of chats may be incomplete: ${gaps.join("; ")}`));
  const chats: ListedChat[] = [];
  for (const conversation of conversations) {
    const { title, firstQuestion, updated = new Date(0) } = conversation;
    const id = await chatIdOf(ledger, conversation, prefix);
    if (id !== undefined) chats.push({ id, title: title || firstQuestion, updatedAt: updated });
  }
  return { chats, nextPageToken };
}

/** Returns undefined for a conversation that the store has not written. */
async function chatIdOf(
  ledger: LedgerClient,
  { id: contextId }: ConversationSummary,
  prefix: string,
): Promise<string | undefined> {
  const name = contextId.slice(prefix.length);
  const decoded = idOf(name);
  if (decoded !== undefined) return decoded;
  const [newest] = await ledger.last(contextId, { key: keys.message, limit: 1 });
  const stored = newest && chatIdIn(newest.metadata);
  return stored !== undefined && (await nameOf(stored)) === name ? stored : undefined;
}

/** A refusal is shown in the page, so it names no context. */
function refuse(error: unknown): never {
  const { code, reason, field } = readFailure(error);
  if (reason === "CONVERSATION_NOT_FOUND")
    throw new ChatRefusal(404, "there is no chat with this id: a chat begins with its first question");
  if (reason === "MESSAGE_NOT_FOUND")
    throw new ChatRefusal(404, "the chat has no message with this messageId: load the chat again");
  if (reason === "FEEDBACK_FULL")
    throw new ChatRefusal(
      409,
      `the chat has had ${limits.feedbackEntriesMax} votes and titles, and takes no more`,
    );
  if (code === "INVALID_ARGUMENT" && field === "page_token")
    throw new ChatRefusal(
      400,
      "pageToken is not of this list: give nextPageToken of the page before, with the same text",
    );
  if (code === "INVALID_ARGUMENT" && field === "text")
    throw new ChatRefusal(400, "text is too long: give fewer words");
  throw error;
}

function noneIfMissing(error: unknown): [] {
  if (readFailure(error).reason === "CONVERSATION_NOT_FOUND") return [];
  throw error;
}
