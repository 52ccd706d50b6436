/**
 * Plans all halves of the chats that an erasure names.
 *
 * @module
 */

import { readFailure } from "../../client/failure.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { usersOf } from "../conversation-users.ts";
import { conversationSegmentOf } from "../formats/otel/pointers.ts";
import { identify, noConversation } from "../members.ts";
import type { Stay } from "./parts.ts";
import { type Plan, planOf } from "./plan.ts";
import type { ErasurePort, Half, ListedChat } from "./port.ts";
import type { Erasure } from "./request.ts";
import { missingScopes } from "./scopes.ts";

export interface Chat {
  /** As it was given or listed. */
  readonly id: string;
  /** In an order that can be interrupted. */
  readonly plans: readonly Plan[];
  readonly stays: readonly Stay[];
}

interface PlannedHalf {
  readonly plan: Plan;
  /** True if the request has its id, or a user that its own entries name. */
  readonly isNamed: boolean;
}

/** Throws unless the id is that of a conversation, or of an erased one. */
export async function chatOfId(erasure: Erasure, id: string): Promise<Chat> {
  const halves: PlannedHalf[] = [{ plan: await planOfGiven(erasure, id), isNamed: true }];
  for (const half of await halvesOf(erasure.port, id))
    if (half.id !== id)
      halves.push({
        plan: await planOf(erasure, { id: half.id, lastTrace: half.matchingTrace }),
        isNamed: false,
      });
  return chatOf(erasure, id, halves);
}

export async function chatOfUser(erasure: Erasure, { id, twins }: ListedChat, user: string): Promise<Chat> {
  const { port } = erasure;
  const known = twins.length === 0 ? [] : await halvesOf(port, id);
  const halves: PlannedHalf[] = [];
  for (const halfId of [id, ...twins]) {
    const lastTrace = known.find((half) => half.id === halfId)?.matchingTrace;
    const plan = await planOf(erasure, { id: halfId, lastTrace });
    const users = await usersIn(port, plan);
    halves.push({
      plan: { ...plan, otherUsers: users.filter((other) => other !== user) },
      isNamed: twins.length === 0 || users.includes(user),
    });
  }
  return chatOf(erasure, id, halves);
}

/** A named half leads to the stored one, and that to the other traced ones, so these go first. */
function chatOf({ port, request }: Erasure, id: string, halves: readonly PlannedHalf[]): Chat {
  const rankOf = ({ plan, isNamed }: PlannedHalf): number => (plan.source !== "otel" ? 1 : isNamed ? 2 : 0);
  const plans = new Map<string, Plan>();
  const stays: Stay[] = [];
  for (const { plan, isNamed } of halves.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const isKept =
      !isNamed && request.keepDeniedHalves === true && missingScopes(port, plan.parts).length > 0;
    if (isKept)
      stays.push({ contextId: plan.id, why: "the other half of the chat, which this token may not erase" });
    else plans.set(plan.id, plan);
  }
  return { id, plans: [...plans.values()], stays };
}

async function planOfGiven(erasure: Erasure, id: string): Promise<Plan> {
  const apart = conversationSegmentOf(id);
  const { id: main = id, source } = (await erasure.port.read((port) => identify(port, id), { apart })) ?? {};
  if (main !== id)
    throw wrongConversation(id, `is a part of the conversation ${JSON.stringify(main)}`, "give that id");
  const plan = await planOf(erasure, { id, source });
  if (source !== undefined || plan.parts.some(({ role, isErased }) => role !== "main" || isErased))
    return plan;
  if (plan.parts.length === 0) throw noConversation(id);
  throw wrongConversation(
    id,
    "is no conversation",
    'erase it as a context, as "converge-ledger erase CTX" does',
  );
}

function wrongConversation(id: string, fault: string, remedy: string): LedgerError {
  return refused("ERASURE_SUBJECT_INVALID", `${quote(id)} ${fault}`, {
    field: "conversation_id",
    value: id,
    remedy,
  });
}

async function usersIn(port: ErasurePort, { id, source }: Plan): Promise<string[]> {
  try {
    return source === undefined ? [] : await port.read((outlines) => usersOf(outlines, { id, source }));
  } catch {
    // A conversation that cannot be read can still be erased.
    port.signal.throwIfAborted();
    return [];
  }
}

/** Returns none unless `id` itself is a half: the server takes a chat below another's turns for a part of that. */
async function halvesOf(port: ErasurePort, id: string): Promise<readonly Half[]> {
  try {
    const halves = await port.halvesOf(id);
    return halves.some((half) => half.id === id) ? halves : [];
  } catch (error) {
    const { code, message } = readFailure(error);
    if (code !== "DATA_LOSS") throw error;
    port.gaps.add(`${id} may have another half, which stays: ${message}`);
    return [];
  }
}
