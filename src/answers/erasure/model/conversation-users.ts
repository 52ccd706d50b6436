import { stretchesOf, usersOf } from "../../../readers/conversation-users.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import type { Start } from "./chat.ts";
import type { ErasurePort } from "./port.ts";
import { unlessFailed } from "./reads.ts";

/** A conversation that cannot be read has none, and can still be erased. */
export async function usersIn(port: ErasurePort, { id, source }: Start): Promise<string[]> {
  if (source === undefined) return [];
  return (
    (await unlessFailed(
      port,
      port.read((outlines) => usersOf(outlines, { id, source })),
    )) ?? []
  );
}

/** Takes contexts of Pydantic AI. The users of a stretch may have its `scope` too, which does not count. */
export async function namesUserItself(
  outlines: ConversationPort,
  contextIds: readonly string[],
  user: string,
): Promise<boolean> {
  for (const contextId of contextIds)
    for await (const { users, userEntries = [], owner } of stretchesOf(outlines, contextId, "pydantic-ai"))
      if (owner === user ? userEntries.some((entry) => entry.user === user) : users.includes(user))
        return true;
  return false;
}
