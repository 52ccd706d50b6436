/**
 * The model's entry point: who is the subject of a request, which contexts and entries are theirs, and which are shared.
 *
 * @module
 */

import { ChosenStays } from "../copies/chosen-stays.ts";
import { findRelated, type Related } from "../copies/related.ts";
import { noteTracedOutside } from "../copies/traced-outside.ts";
import type { Chat } from "../model/chat.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { checkRequest, type ErasureEvent, type ErasureRequest } from "../model/request.ts";
import { plannedConversations } from "../report.ts";
import { withoutErasedStays } from "./chat-stays.ts";
import { reportHiddenRecords } from "./hidden-records.ts";
import { planChats } from "./named-chats.ts";
import { requireOneApplication, withCheckedPrefix } from "./one-person.ts";
import { countStayingWithoutUser } from "./without-user.ts";
import { lookUpLanes } from "../model/reads.ts";

/** One person, or one chat. A part without ranges is theirs alone; one with ranges is their share of a context. */
export interface Subject {
  /** Has the request as it is meant, and the gaps and notices so far. */
  readonly erasure: Erasure;
  readonly chats: readonly Chat[];
  /** Their entries outside these chats, and the contexts that may be theirs. */
  readonly related: Related;
  /** What the request takes of the latter. */
  readonly chosen: ChosenStays;
  /** A prefix of each application that has the user. */
  readonly applications: readonly string[];
  readonly conversationsWithoutUser: number | undefined;
}

/** It only reads. Throws SUBJECT_AMBIGUOUS if the request fits several people, and does not choose all of them. */
export async function* findSubject(
  port: ErasurePort,
  given: ErasureRequest,
  purpose: Pick<Erasure, "discloses" | "notePending">,
): AsyncGenerator<ErasureEvent, Subject> {
  checkRequest(given);
  const asked: Erasure = { ...purpose, port, request: given, notices: new Set(), tracedOutside: new Set() };
  // Beside a conversation, a user only selects turns.
  const request =
    given.conversationId === undefined ? await withCheckedPrefix(asked) : { ...given, user: undefined };
  const erasure = { ...asked, request };
  const chats = withoutErasedStays(yield* planChats(erasure, given.user));
  const [related, conversationsWithoutUser] = await lookUpLanes.all([
    () => findRelated(erasure, chats),
    () => countStayingWithoutUser(erasure, chats),
  ]);
  const applications = await requireOneApplication(erasure, chats, related.parts);
  const chosen = await ChosenStays.plan(erasure, chats, related);
  const allChats = [...chosen.chats, ...chats];
  await reportHiddenRecords(erasure, allChats);
  await noteTracedOutside(erasure, allChats, [...chosen.firstParts, ...related.parts, ...chosen.lastParts]);
  yield* chosen.chats.flatMap(plannedConversations);
  return { erasure, chats, related, chosen, applications, conversationsWithoutUser };
}
