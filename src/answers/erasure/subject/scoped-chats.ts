/**
 * The list has a conversation of Pydantic AI for its `scope`, which may as well be a team or a channel with the id of a user.
 *
 * @module
 */

import { commandLine } from "../../../core/command-line.ts";
import { stretchesOf } from "../../../readers/conversation-users.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import type { ChatConversation, Plan } from "../model/chat.ts";
import type { Stay } from "../model/parts.ts";
import type { ErasurePort } from "../model/port.ts";
import { unlessFailed } from "../model/reads.ts";
import { isDistinctiveId } from "../stores/item-owner.ts";

const why =
  "has the user's id only as its scope, which may be a team's; erase it by its id if it is the user's";

/** Takes the conversations of a listed chat. Returns undefined unless only a scope that may be another's leads to it. */
export async function stayOfScope(
  port: ErasurePort,
  user: string,
  conversations: readonly ChatConversation[],
): Promise<Stay | undefined> {
  const [only, second] = conversations.filter(({ users }) => users?.includes(user));
  if (isDistinctiveId(user) || only?.plan.source !== "pydantic-ai" || second !== undefined) return undefined;
  const { plan, users = [] } = only;
  const isNamed = await unlessFailed(
    port,
    port.read((outlines) => namesUser(outlines, plan, user)),
  );
  if (isNamed === true) return undefined;
  const stay = { contextId: plan.id, why, isListed: true } as const;
  if (users.some((each) => each !== user)) return stay;
  const command = commandLine(["converge-ledger", "erase", "--conversation", plan.id]);
  const gap = `${plan.id} has the user's id only as its scope, and stays; keep it with --no-related, or erase it if it is the user's: ${command}`;
  return { ...stay, gap };
}

/** The users of a stretch may have its scope too. */
async function namesUser(outlines: ConversationPort, { parts }: Plan, user: string): Promise<boolean> {
  for (const { contextId, ranges, role, isWithheld } of parts) {
    if (ranges !== undefined || role === "feedback" || isWithheld === true) continue;
    for await (const { users, userEntries = [], owner } of stretchesOf(outlines, contextId, "pydantic-ai"))
      if (owner === user ? userEntries.some((entry) => entry.user === user) : users.includes(user))
        return true;
  }
  return false;
}
