/**
 * Plans a person's copy as the erasure of that user.
 *
 * @module
 */

import { onContext } from "../../record/access/scopes.ts";
import { feedbackContextOf } from "../../readers/feedback/contexts.ts";
import { type Chat, partsOf } from "../erasure/model/chat.ts";
import { hasWithheldPart, type Part, type Stay } from "../erasure/model/parts.ts";
import type { Erasure, ErasurePort } from "../erasure/model/port.ts";
import type { ErasureRequest } from "../erasure/model/request.ts";
import { findSubject } from "../erasure/subject/subject.ts";
import { missingScopes } from "../erasure/model/scopes.ts";
import { usualStoresOf } from "../erasure/stores/store-items.ts";
import { withoutCommonSpans } from "./common-spans.ts";

export interface CopyPlan {
  readonly chats: readonly Chat[];
  /** The user's entries outside conversations. */
  readonly otherParts: readonly Part[];
  readonly doubtful: readonly Stay[];
  readonly notices: readonly string[];
  readonly applications: readonly string[];
}

const commonSpanText = "has a span of a batch whose messages may be the user's and other people's";

/** Yields after each step. Its gaps are in the port. */
export async function* planCopy(port: ErasurePort, given: ErasureRequest): AsyncGenerator<void, CopyPlan> {
  const finding = findSubject(port, given, { discloses: true });
  let step = await finding.next();
  for (; step.done !== true; step = await finding.next()) yield;
  const { erasure, chats, related, applications, conversationsWithoutUser } = step.value;
  const { parts, stays } = related;
  await reportUnreadable(port, [...partsOf(chats), ...parts]);
  await reportUnreadableStores(erasure, chats);

  const notices = Array.from(erasure.notices, reworded);
  if (conversationsWithoutUser !== 0) {
    const count = conversationsWithoutUser === undefined ? "" : `: ${conversationsWithoutUser}`;
    notices.push(`conversations that name no user are left out${count}`);
  }
  if (!port.may({ verb: "read", id: erasure.request.prefix ?? "", isPrefix: true }))
    notices.push("contexts that this token may not read were not searched");
  const separated = chats.filter((chat) => isSeparated(erasure, chat));
  const replacements = await withoutCommonSpans(port, [...partsOf(separated), ...parts]);
  const replaced = (all: readonly Part[]): Part[] => all.map((part) => replacements.get(part) ?? part);
  const batches = new Set(replacements.keys().map(({ contextId }) => contextId));
  return {
    chats: separated.map((chat) => ({
      ...chat,
      plans: chat.plans.map((plan) => ({ ...plan, parts: replaced(plan.parts) })),
    })),
    otherParts: replaced(parts),
    doubtful: [
      ...stays.map(({ contextId, why }) => ({ contextId, why: reworded(why) })),
      ...Array.from(batches, (contextId) => ({ contextId, why: commonSpanText })),
    ],
    notices,
    applications,
  };
}

/** The plan does not take other people's turns out of a chat that it cannot read whole, since it would not erase that. */
function isSeparated({ port, request }: Erasure, chat: Chat): boolean {
  const parts = partsOf([chat]);
  const users = [
    ...chat.plans.flatMap(({ otherUsers = [] }) => otherUsers),
    ...parts.flatMap(({ users = [] }) => users),
  ];
  if (!hasWithheldPart(parts) || users.every((user) => user === request.user)) return true;
  port.gaps.add(
    `${chat.id} is left out, because it names other users too, and this token may not read all of it`,
  );
  return false;
}

/** The plan's texts are a cause, a semicolon, and advice on erasing, which nobody should follow to make a copy. */
export function reworded(text: string): string {
  const [, cause = text, advice = ""] = /^(.*); (.*)$/s.exec(text) ?? [];
  const scopes = advice.match(/\bread:\S+/g);
  const fact = cause.replace(/(?<= )(may )?stay(s)?(?=$|[ ,:])/, (_, may?: string, singular?: string) =>
    may ? "may be left out" : `${singular ? "is" : "are"} left out`,
  );
  if (advice.startsWith("repeat the call ")) return `${fact}; ${advice}`;
  return scopes === null ? fact : `${fact}; the export needs the scopes ${scopes.join(" ")}`;
}

/** The server tells only that the store exists, not whether the user has items there. */
async function reportUnreadableStores({ port, request }: Erasure, chats: readonly Chat[]): Promise<void> {
  const plans = chats.flatMap((chat) => chat.plans);
  for (const store of usualStoresOf(request, plans).filter((each) => !port.mayReadWithin(each)))
    await port.unrestricted().read(async (outlines) => {
      for await (const _ of outlines.contexts(store))
        return port.gaps.add(`the user's items need the scope read:${store}*`);
      return undefined;
    });
}

/** An erasure takes a context's feedback without the scope for it, so its plan does not name that. */
async function reportUnreadable(port: ErasurePort, parts: readonly Part[]): Promise<void> {
  const missing = new Set(missingScopes(port, parts));
  for (const { contextId, role } of parts) {
    const feedbackId = feedbackContextOf(contextId);
    if (role === "feedback" || port.may(onContext("read", feedbackId))) continue;
    if (await port.hasFeedback(feedbackId)) missing.add(`read:${feedbackId}`);
  }
  for (const scope of missing) port.gaps.add(`a part of a conversation needs the scope ${scope}`);
}
