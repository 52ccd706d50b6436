/**
 * Tells whether the list has a chat for a user only because of the traces of a deleted thread, whose id has been used again. The later
 * use is the user's only if it names the user itself.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import { type IdUse, isInNamedUse, usersOfUses } from "../links/id-uses.ts";
import { doubtfulOf } from "../links/namesakes.ts";
import { digestOf, hasConversation, isTraced } from "../model/chat-link.ts";
import type { ChatConversation } from "../model/chat.ts";
import type { ErasurePort } from "../model/port.ts";
import { factsOfTrace } from "./plan.ts";

type Conversations = readonly ChatConversation[];

export async function hasPassedOn(
  port: ErasurePort,
  user: string,
  conversations: Conversations,
  uses: readonly IdUse[],
  namesakes: readonly Row[],
): Promise<boolean> {
  const own = uses.filter(({ isNamed }) => isNamed);
  const last = own.at(-1);
  if (last === undefined || own.some(({ stored }) => stored === "intact")) return false;
  const isCovered = ({ plan }: ChatConversation): boolean =>
    isTraced(plan) && own.some(({ link }) => hasConversation(link, plan.id));
  const named = conversations.filter(({ isNamed }) => isNamed);
  if (!named.every(isCovered)) return false;
  const users = usersOfUses(own);
  const others = conversations.flatMap(({ plan }) => plan.otherUsers ?? []);
  if (others.some((other) => !users.has(digestOf(other)))) return true;
  const hasStoredAgain = (row: Row): boolean =>
    !isTraced(row) && hasConversation(last.link, row.id) && row.users.includes(user);
  return (
    last.stored === "reused" && !namesakes.some(hasStoredAgain) && !(await hasLaterTrace(port, named, own))
  );
}

/** Tells if a trace after the uses names their user. */
async function hasLaterTrace(
  port: ErasurePort,
  named: Conversations,
  own: readonly IdUse[],
): Promise<boolean> {
  for (const { plan } of named)
    for (const { contextId } of plan.parts.filter(({ userAt }) => userAt !== undefined)) {
      const facts = await factsOfTrace(port, plan.id, contextId);
      if (facts !== undefined && !isInNamedUse(facts, own, false)) return true;
    }
  return false;
}

/** True if the stored chat, or one that may be it, was deleted once, and names only other users since. */
export async function hasPassedOnWithoutLink(
  port: ErasurePort,
  user: string,
  conversations: Conversations,
  namesakes: readonly Row[],
): Promise<boolean> {
  const ids = conversations.map(({ plan }) => plan.id);
  const joined = conversations.flatMap(({ plan, users = [] }) =>
    isTraced(plan) ? [] : { id: plan.id, users },
  );
  const doubtful = namesakes.flatMap((row) => (ids.includes(row.id) ? doubtfulOf(row, namesakes) : []));
  for (const { id, users } of joined.length > 0 ? joined : doubtful)
    if (users.length > 0 && !users.includes(user) && (await beginsErased(port, id))) return true;
  return false;
}

function beginsErased(port: ErasurePort, id: string): Promise<boolean> {
  return port.read(async (outlines) => {
    for await (const { erased } of outlines.entries(id, 0n, true)) return erased !== undefined;
    return false;
  });
}
