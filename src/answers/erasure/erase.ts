/**
 * Erases one conversation, or those of a user: plans all, checks the scopes, and only then erases.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { onContext } from "../../record/access/scopes.ts";
import {
  type ContextErasure,
  ErasureOutcomeSchema,
  ErasurePlanSchema,
} from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { carryOutChats, carryOutParts } from "./carry-out.ts";
import type { Chat } from "./chats.ts";
import { ChosenStays } from "./chosen-stays.ts";
import { noteChats, releaseNotes, reportHiddenHalves } from "./halves/keep-links.ts";
import { groupChatNotices } from "./group-chats.ts";
import { reportHiddenRecords } from "./hidden-records.ts";
import { leftChats, planChats } from "./named-chats.ts";
import { isAboutRecords } from "./only-traces.ts";
import type { Part } from "./parts.ts";
import { type ErasurePort, unansweredGap } from "./port.ts";
import { findRelated } from "./related.ts";
import { applicationsOf, limitsOf, plannedConversations, plannedPart, otherUsersOfTraces } from "./report.ts";
import {
  checkRequest,
  type Erasure,
  type ErasureEvent,
  type ErasureRequest,
  withListedPrefix,
} from "./request.ts";
import { requireReadablePrefix, requireScopes } from "./scopes.ts";
import { withoutErasedStays } from "./chat-stays.ts";
import { withStrayTraces } from "./stray-traces.ts";
import { noteTracedOutside } from "./traced-outside.ts";

/** It may be ended after any event, and a repetition erases the rest. */
export async function* eraseConversations(
  port: ErasurePort,
  given: ErasureRequest,
): AsyncGenerator<ErasureEvent, void> {
  checkRequest(given);
  const request = await withListedPrefix(port, given);
  requireReadablePrefix(port, request.prefix);
  const { user, prefix = "" } = request;
  const subject = user ?? `conversation:${request.conversationId}`;
  const erasure: Erasure = {
    port,
    request,
    notices: new Set(),
    tracedOutside: new Set(),
    async notePending(record) {
      await port.unconfirmed?.add(subject, { ...record, prefix });
    },
  };
  const chats = await withStrayTraces(erasure, withoutErasedStays(yield* planChats(erasure)));
  const related = await findRelated(erasure, chats);
  const chosen = await ChosenStays.plan(erasure, chats, related);
  await reportHiddenRecords(erasure, [...chosen.chats, ...chats]);
  yield* chosen.chats.flatMap(plannedConversations);
  const plans = [...chosen.chats, ...chats].flatMap((chat) => chat.plans);
  const ownParts = plans.flatMap(({ parts }) => parts);
  const otherParts = [...chosen.firstParts, ...related.parts, ...chosen.lastParts];
  await noteTracedOutside(erasure, [...chosen.chats, ...chats], otherParts);
  const groupUsers = chats.flatMap((chat) => chat.plans).flatMap(({ otherUsers = [] }) => otherUsers);
  const plan = create(ErasurePlanSchema, {
    otherParts: otherParts.map(plannedPart),
    stays: request.onlyTraces === true ? chosen.stays.filter(isAboutRecords) : chosen.stays,
    otherUsers: [...new Set([...groupUsers, ...chosen.otherUsers, ...otherUsersOfTraces(ownParts)])].filter(
      (other) => other !== user,
    ),
    gaps: [...port.gaps],
    applications: user === undefined ? [] : applicationsOf(chats),
    conversationsWithoutUser: related.conversationsWithoutUser,
  });
  yield { case: "plan", value: plan };
  requireScopes(port, [...otherParts, ...ownParts]);

  let isFinished = request.dryRun !== true;
  if (request.dryRun !== true) {
    for await (const value of eraseWithChosen(erasure, related.parts, chats, chosen)) {
      if (value.result !== undefined && value.result.pending.length > 0) isFinished = false;
      yield { case: "erasure", value };
    }
    if (user !== undefined)
      for (const id of yield* leftChats(erasure, user))
        port.gaps.add(`${id} still names this user; repeat the erasure`);
    // No list has the chats of an earlier attempt, nor a chat its traces. A node that has missed it still has their contents.
    if (isFinished) await port.unconfirmed?.confirm(subject, { prefix, awaitsOthers: user !== undefined });
    if (isFinished && user !== undefined) {
      for (const node of (await port.silentNodes?.()) ?? []) port.gaps.add(unansweredGap(node));
    }
  }
  const outcome = create(ErasureOutcomeSchema, {
    complete: isFinished && port.gaps.size === 0,
    gaps: [...port.gaps],
    notices: [...groupChatNotices(chats), ...erasure.notices, ...limitsOf(erasure, plans)],
  });
  yield { case: "outcome", value: outcome };
}

async function* eraseWithChosen(
  erasure: Erasure,
  otherParts: readonly Part[],
  chats: readonly Chat[],
  chosen: ChosenStays,
): AsyncGenerator<ContextErasure, void> {
  const isFirst = ({ isLast }: Part): boolean => isLast !== true;
  const planAgain = async (): Promise<Part[]> => (await findRelated(erasure, chats)).parts.filter(isFirst);
  yield* carryOutParts(erasure, chosen.firstParts);
  if (chosen.chats.length > 0) yield* eraseChats(chosen.erasure, chosen.chats);
  // The conversations may be the only way to these parts.
  yield* carryOutParts(erasure, otherParts.filter(isFirst), planAgain);
  const gapsBefore = erasure.port.gaps.size;
  yield* eraseChats(erasure, chats);
  if (erasure.port.gaps.size === gapsBefore)
    yield* carryOutParts(
      erasure,
      otherParts.filter((part) => !isFirst(part)),
    );
  yield* carryOutParts(erasure, chosen.lastParts);
}

async function* eraseChats(erasure: Erasure, chats: readonly Chat[]): AsyncGenerator<ContextErasure, void> {
  // A chat that is gone already needs no scope, but a change of its notes does.
  const erasable = chats.filter(({ plans }) =>
    plans.some(({ id }) => erasure.port.may(onContext("erase", id))),
  );
  const notes = await noteChats(erasure, erasable);
  yield* carryOutChats(
    erasure,
    chats.map(({ plans }) => plans),
  );
  await reportHiddenHalves(erasure, erasable, notes);
  await releaseNotes(erasure, erasable, notes);
}
