/**
 * Describes the plan and the limits of an erasure to its caller.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { onAll } from "../../record/access/scopes.ts";
import { quote } from "../../core/errors.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import {
  PlannedConversationSchema,
  type PlannedPart,
  PlannedPartSchema,
} from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { isCodingAgent } from "../../readers/formats/coding-agents.ts";
import { type Chat, type Plan, plansOf } from "./model/chat.ts";
import type { Part } from "./model/parts.ts";
import type { Erasure } from "./model/port.ts";
import type { ErasureEvent } from "./model/request.ts";
import { someOf } from "./model/names.ts";

const loneTraceText =
  'a trace that names no conversation is erased alone, and the other traces of its chat may repeat its text: find them with "converge-ledger search WORDS", and set gen_ai.conversation.id from now on';
const traceScopesText =
  "a traced conversation needs the scopes read and erase for three places, such as otel/shop/*, otel/shop and otel/traces/*";

export function plannedConversations({ id: chat, plans }: Chat): ErasureEvent[] {
  return plans.map(({ id, otherUsers = [], sparedTurns = 0, parts }) => {
    const planned = { id, chat, otherUsers: [...otherUsers], sparedTurns, parts: parts.map(plannedPart) };
    return { case: "conversation", value: create(PlannedConversationSchema, planned) };
  });
}

export function plannedPart(part: Part): PlannedPart {
  const { contextId, role, ranges, size, sharedWith = [], commonSpans = 0, isErased = false } = part;
  return create(PlannedPartSchema, {
    contextId,
    role,
    entries: ranges?.reduce((sum, { from, to }) => sum + to - from + 1n, 0n) ?? size ?? part.entries,
    whole: ranges === undefined,
    erased: isErased,
    sharedWith: [...sharedWith],
    commonSpans,
  });
}

/** Returns the limits that this erasure has met. Those that hold for every erasure are in the manual. */
export function limitsOf({ port, request: { user, prefix } }: Erasure, plans: readonly Plan[]): string[] {
  const limits: string[] = [];
  if (prefix !== undefined && !port.may({ verb: "read", id: prefix, isPrefix: true }))
    limits.push("this token may read only a part of the prefix; the user's conversations in the rest stay");
  // With the wrong token, an erasure in all applications would pass for complete.
  if (prefix === undefined && user !== undefined && plans.length === 0 && !port.may(onAll("read")))
    limits.push("no conversation names this user, but contexts that this token may not read stay");
  if (port.gaps.size > 0 && !port.may(onAll("read"))) limits.push(traceScopesText);
  // The other traces of a user's chat name the user too.
  const hasLoneTrace = plans.some(({ id, parts }) => parts.length > 0 && tracePrefixOf(id) !== undefined);
  if (user === undefined && hasLoneTrace) limits.push(loneTraceText);
  if (plans.some(({ source = "" }) => isCodingAgent(source)))
    limits.push(
      "the coding agent's own transcript still has the text; delete it too, with its forks, which may otherwise bring the text back",
    );
  return limits;
}

/** Returns a notice if the plan has conversations in which other users have spoken. */
export function groupChatNotices(chats: readonly Chat[]): string[] {
  const groups = chats.filter(({ plans }) => plans.some(({ otherUsers = [] }) => otherUsers.length > 0));
  const users = plansOf(groups).flatMap(({ otherUsers = [] }) => otherUsers.map(quote));
  const ids = someOf(groups.map(({ id }) => id));
  return users.length === 0 ? [] : [`group chat: the messages of ${someOf(users)} in ${ids} are erased too`];
}
