/**
 * The list has a conversation of Pydantic AI for its `scope`, which may as well be a team or a channel with the id of a user.
 *
 * @module
 */

import { commandLine } from "../../../core/command-line.ts";
import type { IdUse } from "../links/id-uses.ts";
import { digestOf } from "../model/chat-link.ts";
import type { Chat, ChatConversation, Plan } from "../model/chat.ts";
import { namesUserItself, usersIn } from "../model/conversation-users.ts";
import type { Stay } from "../model/parts.ts";
import type { ErasurePort } from "../model/port.ts";
import { unlessFailed } from "../model/reads.ts";
import { isDistinctiveId } from "../stores/item-owner.ts";

const onlyScope = "the user's id only as its scope, which may be a team's";

/** Takes the conversations of a listed chat. Returns undefined unless only a scope that may be another's leads to it. */
export async function stayOfScope(
  port: ErasurePort,
  user: string,
  conversations: readonly ChatConversation[],
): Promise<Stay | undefined> {
  const [only, second] = conversations.filter(({ users }) => users?.includes(user));
  if (isDistinctiveId(user) || only?.plan.source !== "pydantic-ai" || second !== undefined) return undefined;
  const { plan, users = [] } = only;
  if (await isNamedIn(port, plan, user)) return undefined;
  const why = `has ${onlyScope}; erase it by its id if it is the user's`;
  const stay = { contextId: plan.id, why, isListed: true } as const;
  if (users.some((each) => each !== user)) return stay;
  return { ...stay, gap: gapOf(plan.id, `has ${onlyScope}`) };
}

/** Takes a chat that only its links lead to. Returns what is left of it, if only a scope that may be another's has named the user. */
export async function staysOfDeletedScope(
  port: ErasurePort,
  user: string,
  { links, plans }: Chat,
  uses: readonly IdUse[],
): Promise<Stay[]> {
  const digest = digestOf(user);
  const naming = links.flatMap((link) => link.conversations).filter(({ users }) => users.includes(digest));
  const [first] = naming;
  if (first === undefined || naming.some(({ hasOnlyScope }) => hasOnlyScope !== true)) return [];
  for (const plan of plans) if (await isNamedIn(port, plan, user)) return [];
  const why = `belongs to the deleted chat ${first.id}, which had ${onlyScope}`;
  const gap = gapOf(first.id, `was deleted, but its traces or runs stay; it had ${onlyScope}`);
  // The command would take the chat that has the id today.
  const reason = uses.some(({ stored }) => stored === "reused") ? { why } : { why, gap };
  return plans.flatMap(leftOf).map((contextId) => ({ contextId, ...reason }));
}

/** Traces go by their conversation's id. The store deletes by a range, so its main context keeps only the record of that. */
function leftOf({ id, source, parts }: Plan): string[] {
  const left = parts.filter(({ isErased }) => isErased !== true);
  if (source === "otel") return left.length > 0 ? [id] : [];
  return left.flatMap(({ role, contextId }) => (role === "main" ? [] : contextId));
}

function gapOf(id: string, fault: string): string {
  const command = commandLine(["converge-ledger", "erase", "--conversation", id]);
  return `${id} ${fault}; keep the chat with --no-related, or erase it if it is the user's: ${command}`;
}

async function isNamedIn(port: ErasurePort, plan: Plan, user: string): Promise<boolean> {
  if (plan.source !== "pydantic-ai") return (await usersIn(port, plan)).includes(user);
  const contextIds = plan.parts.flatMap(({ contextId, ranges, role, isWithheld }) =>
    ranges !== undefined || role === "feedback" || isWithheld === true ? [] : contextId,
  );
  const read = port.read((outlines) => namesUserItself(outlines, contextIds, user));
  return (await unlessFailed(port, read)) === true;
}
