/**
 * Erases one conversation, or those of a user, in four steps: find, decide, record, clean. Nothing is erased before all is decided.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { ErasureOutcomeSchema, ErasurePlanSchema } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { carryOutChats, carryOutParts, type Erased } from "./removal/carry-out.ts";
import { type Chat, partsOf, plansOf } from "./model/chat.ts";
import { cleanedUp } from "./removal/clean-up.ts";
import { linkChats, releaseLinks } from "./links/keep-links.ts";
import { groupChatNotices, limitsOf, plannedPart } from "./report.ts";
import { findSubject, leftChats, type Subject } from "./subject/subject.ts";
import { isAboutRecords } from "./subject/only-traces.ts";
import type { Part } from "./model/parts.ts";
import { type Erasure, type ErasurePort, unansweredGap } from "./model/port.ts";
import { rememberCopies } from "./copies/known-copies.ts";
import { findRelated, itemsOf } from "./copies/related.ts";
import { type ErasureEvent, type ErasureRequest, type ErasureStep, keyOf } from "./model/request.ts";
import { requireScopes } from "./model/scopes.ts";
import { mayErase } from "./model/reads.ts";

/** It may be ended after any step, and a repetition erases the rest. */
export async function* eraseConversations(
  port: ErasurePort,
  given: ErasureRequest,
): AsyncGenerator<ErasureStep, void> {
  const notePending: Erasure["notePending"] = (pending) =>
    port.unconfirmed.add(keyOf(given), { ...pending, prefix: found.erasure.request.prefix ?? "" });
  const found: Subject = yield* findSubject(port, given, { notePending });
  const { erasure } = found;
  yield* decide(erasure, found);
  let isFinished = false;
  if (erasure.request.dryRun !== true) {
    isFinished = yield* cleanedUp(erasure, port.moves.noting(erasure, found.chats, record(erasure, found)));
    yield* checkRest(found, isFinished);
  }
  const outcome = create(ErasureOutcomeSchema, {
    complete: isFinished && port.gaps.size === 0,
    gaps: [...port.gaps],
    notices: [
      ...groupChatNotices(found.chats),
      ...erasure.notices,
      ...limitsOf(erasure, plansOf([...found.chosen.chats, ...found.chats])),
    ],
  });
  yield { case: "outcome", value: outcome };
}

/** Tells what goes and what stays, and throws unless the caller may erase all that goes. */
async function* decide(erasure: Erasure, found: Subject): AsyncGenerator<ErasureEvent, void> {
  const { port, request } = erasure;
  const { chats, related, chosen } = found;
  const ownParts = partsOf([...chosen.chats, ...chats]);
  const otherParts = [...chosen.firstParts, ...related.parts, ...chosen.lastParts];
  const users = [...plansOf(chats), chosen, ...ownParts].flatMap(({ otherUsers = [] }) => otherUsers);
  const plan = create(ErasurePlanSchema, {
    otherParts: otherParts.map(plannedPart),
    stays: request.onlyTraces === true ? chosen.stays.filter(isAboutRecords) : chosen.stays,
    otherUsers: [...new Set(users)].filter((other) => other !== request.user),
    gaps: [...port.gaps],
    applications: [...found.applications],
    conversationsWithoutUser: found.conversationsWithoutUser,
  });
  yield { case: "plan", value: plan };
  requireScopes(port, [...otherParts, ...ownParts]);
}

/** Adds gaps for what has come meanwhile, and for what an earlier attempt has left unfinished. */
async function* checkRest(found: Subject, isFinished: boolean): AsyncGenerator<ErasureEvent, void> {
  const { port, request } = found.erasure;
  const { user, prefix = "" } = request;
  if (user !== undefined)
    for (const id of yield* leftChats(found, user))
      port.gaps.add(`${id} still names this user; repeat the erasure`);
  if (!isFinished) return;
  // No list has the chats of an earlier attempt, nor a chat its traces. A node that has missed it still has their contents.
  await port.unconfirmed.confirm(keyOf(request), prefix);
  if (user !== undefined) for (const node of await port.silentNodes()) port.gaps.add(unansweredGap(node));
}

/** Records the erasures and overwrites the entries, in an order in which the rest can always be found again. */
async function* record(erasure: Erasure, { chats, related, chosen }: Subject): Erased {
  const isFirst = ({ isLast }: Part): boolean => isLast !== true;
  const planAgain = async (): Promise<Part[]> => (await findRelated(erasure, chats)).parts.filter(isFirst);
  await rememberCopies(erasure, plansOf(chats), chosen.copies);
  yield* carryOutParts(erasure, chosen.firstParts);
  if (chosen.chats.length > 0) yield* eraseChats(chosen.erasure, chosen.chats);
  // The conversations may be the only way to these parts.
  yield* carryOutParts(erasure, related.parts.filter(isFirst), planAgain);
  const gapsBefore = erasure.port.gaps.size;
  yield* eraseChats(erasure, chats);
  const lastParts = related.parts.filter((part) => !isFirst(part));
  if (erasure.port.gaps.size === gapsBefore) yield* carryOutParts(erasure, lastParts);
  yield* carryOutParts(erasure, chosen.lastParts);
  // A run under way may store an item until its chat is erased.
  yield* carryOutParts(erasure, await itemsOf(erasure, chats));
  await erasure.port.moves.eraseAgain(erasure);
}

async function* eraseChats(erasure: Erasure, chats: readonly Chat[]): Erased {
  // A chat that is gone already needs no scope, but a change of its links does.
  const erasable = chats.filter(({ plans }) => plans.some(({ id }) => mayErase(erasure.port, id)));
  const endMarkers = await erasure.port.links.markers.begin(erasure, erasable);
  const links = await linkChats(erasure, erasable);
  yield* carryOutChats(erasure, chats);
  await endMarkers();
  await releaseLinks(erasure, erasable, links);
}
