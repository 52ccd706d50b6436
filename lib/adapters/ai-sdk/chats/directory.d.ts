/**
 * The list of a user's chats, their titles and their votes. The server derives all of them from the chats' conversations.
 *
 * @module
 */
import { type LedgerClient } from "../../../client/index.js";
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
export declare function chatDirectory(parts: DirectoryParts): ChatDirectory;
export declare function checkedTitle(given: unknown): string;
export {};
