import { quote } from "../../core/errors.ts";
import type { Chat } from "./chats.ts";

const namedMax = 5;

/** Returns a notice if the plan has conversations in which other users have spoken. */
export function groupChatNotices(chats: readonly Chat[]): string[] {
  const groups = chats.filter(({ plans }) => plans.some(({ otherUsers = [] }) => otherUsers.length > 0));
  const users = groups.flatMap(({ plans }) => plans.flatMap(({ otherUsers = [] }) => otherUsers));
  if (users.length === 0) return [];
  const ids = listText(groups.map(({ id }) => id));
  return [
    `group chat: the messages of ${listText(users.map((user) => quote(user)))} in ${ids} are erased too`,
  ];
}

function listText(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  const more = distinct.length > namedMax ? ` and ${distinct.length - namedMax} more` : "";
  return distinct.slice(0, namedMax).join(", ") + more;
}
