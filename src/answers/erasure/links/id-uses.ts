/**
 * An application may use the id of a deleted thread again, for another user. The traced conversation then has the traces of both, and the
 * links divide them: a trace belongs to the first link after its arrival, unless it began before an earlier link, and
 * has its user or one of its responses.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { sampleOf } from "../../../readers/members.ts";
import { idMarkOf } from "../../../readers/twins/step-marks.ts";
import type { TraceFacts } from "../model/chat.ts";
import type { ErasurePort } from "../model/port.ts";
import { areOtherUsers } from "./namesakes.ts";
import {
  type ChatLink,
  digestOf,
  hasConversation,
  isTraced,
  namesUser,
  randomIdMarksOf,
  storedChatOf,
  usersOfLink,
} from "../model/chat-link.ts";
import { usersIn } from "../model/conversation-users.ts";
import { hasContents } from "../model/parts.ts";
import { turnMsMax } from "./late-joins.ts";

export interface IdUse {
  readonly link: ChatLink;
  /** The state of the stored chat. `reused`: it was erased, and has had another chat's entries since. */
  readonly stored: "intact" | "erased" | "reused";
  /** True if the request names this chat. */
  readonly isNamed: boolean;
  /** The request takes only traces that arrived after this time. */
  readonly sinceMs: number;
  /** As `ownMarksOf` returns them. */
  readonly marks: readonly number[];
}

/** Entries of values and subgraphs may come before the first checkpoint. */
const entriesMax = 5000;
/** From 1582, where the time of a UUID begins, to 1970. */
const uuidEpochMs = 12_219_292_800_000;

export async function storedStateOf(port: ErasurePort, link: ChatLink): Promise<IdUse["stored"]> {
  const stored = storedChatOf(link);
  if (stored === undefined) return "erased";
  const [first] = await port.read((outlines) => sampleOf(outlines, stored.id, true));
  if (first !== undefined)
    return first.sequence <= stored.size || (await isResumedThread(port, link)) ? "intact" : "reused";
  const { size = 0n } = (await port.stateOf(stored.id)) ?? {};
  return size <= stored.size + 1 ? "erased" : "reused";
}

/** Takes the links of one chat, the oldest first. A later thread can have the same response, as from a cache, and then gets its mark. */
export function ownMarksOf(links: readonly ChatLink[], namesakes: readonly Row[]): Map<ChatLink, number[]> {
  const current = namesakes.filter(
    (row) => !isTraced(row) && links.some((link) => hasConversation(link, row.id)),
  );
  const lastUseMs = new Map<number, number>();
  for (const { atMs, marks, cachedMarks = [] } of links)
    for (const mark of [...cachedMarks, ...marks]) lastUseMs.set(mark, atMs);
  for (const mark of current.flatMap(randomIdMarksOf)) lastUseMs.delete(mark);
  return new Map(links.map((link) => [link, link.marks.filter((mark) => lastUseMs.get(mark) === link.atMs)]));
}

export function usersOfUses(uses: readonly IdUse[]): Set<string> {
  return new Set(uses.flatMap(({ link }) => [...usersOfLink(link)]));
}

/** True if the use's chat is deleted, and was that of other users than the request's. */
export function isAnothers({ link, stored, isNamed }: IdUse): boolean {
  return !isNamed && stored !== "intact" && usersOfLink(link).size > 0;
}

/** Takes the uses of one traced conversation, the oldest first. `isCurrent` is true if the request also names the chat that it has today. */
export function isInNamedUse(trace: TraceFacts, uses: readonly IdUse[], isCurrent: boolean): boolean {
  const later = uses.filter((use) => isBeforeEnd(trace, use));
  const [own] = later;
  if (own !== undefined && isAnothers(own)) return false;
  return isCurrent || later.some(({ isNamed, sinceMs }) => isNamed && sinceMs < trace.arrivalMs);
}

function isBeforeEnd(trace: TraceFacts, use: IdUse): boolean {
  const { link, stored } = use;
  const { arrivalMs, startMs, users } = trace;
  if (areOtherUsers(usersOfLink(link), users.map(digestOf))) return false;
  if (arrivalMs <= link.atMs) return true;
  if (stored !== "reused") return startMs <= link.atMs + turnMsMax;
  // Neither sign is enough alone: the sender's clock may be behind, and a user may return.
  return startMs <= link.atMs && sharesUserOrResponse(trace, use);
}

function sharesUserOrResponse({ users, responseIds }: TraceFacts, { link, marks }: IdUse): boolean {
  const ofTrace = responseIds.flatMap((id) => idMarkOf("model", id) ?? []);
  return users.some((user) => namesUser(link, user)) || ofTrace.some((mark) => marks.includes(mark));
}

/**
 * A LangGraph run that is under way while its thread is erased may store its state again, without the entry that named the user.
 * Unlike a new use of the id, it builds on a checkpoint from before the erasure, and names no other user.
 */
export async function isResumedThread(port: ErasurePort, link: ChatLink): Promise<boolean> {
  const id = storedChatOf(link)?.id;
  if (id === undefined || !(await port.read((outlines) => buildsOnErased(outlines, id, link.atMs))))
    return false;
  const users = await usersIn(port, { id, source: "langgraph" });
  return new Set(users.map(digestOf)).isSubsetOf(usersOfLink(link));
}

async function buildsOnErased(outlines: ConversationPort, id: string, linkedMs: number): Promise<boolean> {
  let [erasedMs, count] = [0, 0];
  /** The checkpoint that the root graph's first new entry builds on. A write may be stored before its checkpoint. */
  let baseId: string | undefined;
  for await (const entry of outlines.entries(id, 0n, true)) {
    const { key, metadata, erased } = entry;
    if (erased !== undefined) {
      if (count === 0) erasedMs = Number(erased.erasedAtNs) / 1e6;
    } else if (key === "checkpoint:") {
      baseId = metadata["parent"] ?? "";
      break;
    } else if (key.startsWith("write::")) baseId ??= key.slice("write::".length);
    if (hasContents(entry) && (count += 1) > entriesMax) break;
  }
  // A later thread of this id that was pruned or deleted has lost its beginning too.
  return timeMsOf(baseId ?? "") <= Math.min(erasedMs, linkedMs + turnMsMax);
}

/** LangGraph's ids are UUIDs of version 6. Returns NaN for another id. */
function timeMsOf(checkpointId: string): number {
  const [, ...digits] = /^([\da-f]{8})-([\da-f]{4})-6([\da-f]{3})-/.exec(checkpointId) ?? [];
  return digits.length === 0 ? Number.NaN : Number(BigInt(`0x${digits.join("")}`) / 10_000n) - uuidEpochMs;
}
