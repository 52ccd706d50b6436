import { type Chat, plansOf } from "../model/chat.ts";
import { wholeContextsOf } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";

/** Each is a question to the catalog. Further traces count as staying. */
const loneTraceLookUpsMax = 64;

/** Counts the chats with the prefix that name no user, and stay after the erasure of a user. Returns undefined if that is not known. */
export async function countStayingWithoutUser(
  { port, notices, request: { user, prefix = "" } }: Erasure,
  chats: readonly Chat[],
): Promise<number | undefined> {
  const listed = user === undefined ? undefined : await port.countWithoutUser(prefix, "recent");
  if (listed?.isExact === false)
    notices.add("the number of conversations that name no user may lack the newest changes of other chats");
  if (!listed?.count) return listed?.count;
  const hasPrefix = (id: string): boolean => id.startsWith(prefix);
  let erased = new Set(chats.flatMap((chat) => chat.idsWithoutUser).filter(hasPrefix)).size;
  // The list has a trace whose pointers are gone as a chat of its own.
  const traces = plansOf(chats)
    .flatMap(({ trace, parts }) => (trace === undefined ? [] : parts))
    .filter(
      ({ role, userAt, contextId }) => role === "trace" && userAt === undefined && hasPrefix(contextId),
    );
  for (const contextId of wholeContextsOf(traces).values().take(loneTraceLookUpsMax))
    erased += (await port.countWithoutUser(contextId, "exact"))?.count ?? 0;
  return Math.max(0, listed.count - erased);
}
