/**
 * Finds the conversations whose text has a user's id, and says whose they are. Some are the person's own, under another id or
 * under none, and some are other people's.
 *
 * @module
 */

import type { Session } from "./session.ts";
import { wordText } from "./text.ts";

/** A number or a very short id occurs in texts by chance. */
const distinctiveId = /^(?=.*\p{L}).{3,}$/u;
const namedMax = 20;
const hitsPerPage = 100;
const pagesMax = 10;

export interface MentioningChats {
  readonly chats: readonly { readonly id: string; readonly user: string | undefined }[];
  /** False if the search has ended early, or has gaps. */
  readonly isComplete: boolean;
}

/** Returns the text of a search for the id, or undefined if such a search would say nothing. */
export function mentionPhraseOf(user: string): string | undefined {
  return distinctiveId.test(user) ? `"${user.replaceAll('"', " ")}"` : undefined;
}

/** `covered` has the conversations to leave out. */
export async function chatsMentioning(
  { client, signal }: Session,
  phrase: string,
  prefix: string,
  covered: ReadonlySet<string>,
): Promise<MentioningChats> {
  const query = { prefix, text: phrase, limit: hitsPerPage, near: false, meaning: false, signal };
  const users = new Map<string, string | undefined>();
  let [pageToken, hasGaps] = ["", false];
  for (let page = 0; page < pagesMax && users.size <= namedMax; page += 1) {
    const result = await client.search({ ...query, groupBy: "conversation", pageToken });
    for (const { conversation, user } of result.hits)
      if (conversation !== undefined && !covered.has(conversation))
        users.set(conversation, user || undefined);
    hasGaps ||= !result.complete;
    pageToken = result.nextPageToken;
    if (pageToken === "") break;
  }
  const ids = [...users.keys()].slice(0, namedMax).sort();
  return {
    chats: ids.map((id) => ({ id, user: users.get(id) })),
    isComplete: !hasGaps && pageToken === "" && users.size <= namedMax,
  };
}

/** Returns an indented line for each user, with that user's conversations. */
export function ownerLinesOf({ chats, isComplete }: MentioningChats): string[] {
  const lines = Array.from(
    Map.groupBy(chats, ({ user }) => user),
    ([user, own]) =>
      `  ${user === undefined ? "no user" : `user ${wordText(user)}`}: ${own.map(({ id }) => wordText(id)).join(" ")}`,
  );
  return isComplete ? lines : [...lines, '  there may be more; "converge-ledger search WORDS" finds them'];
}
