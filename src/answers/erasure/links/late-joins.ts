/**
 * Finds the traces of a stored chat that was erased before the two could be compared: its spans came late, or an older
 * server or a retention rule has erased it. Random ids decide, or else the prefixes and the times of the tombstones.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import { erasesMetadataName } from "../../../core/erasure.ts";
import { frameworkFormatOf } from "../../../readers/formats/formats.ts";
import { looksRandom } from "../../../readers/twins/step-marks.ts";
import { nameIn } from "../model/names.ts";
import type { ErasurePort } from "../model/port.ts";
import { areOtherUsers, haveOneTenant, oppositesOf, withFolderUser } from "./namesakes.ts";
import {
  type ChatLink,
  digestOf,
  hasConversation,
  isStored,
  isTraced,
  type LinkedConversation,
  randomIdMarksOf,
  storedChatOf,
  usersOfLink,
} from "../model/chat-link.ts";

/** The times of the entries that an erasure has taken. */
interface Lifetime {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly erasedMs: number;
  readonly size: number;
  /** The last time at which all entries were erased and more followed. Missing if the id was used only once. */
  readonly earlierUseEndMs: number | undefined;
}

/** Some frameworks store a turn only at its end, and a turn that runs while its thread is deleted goes on for a while. */
export const turnMsMax = 5 * 60_000;

/** Returns what the tombstones tell in the place of a link. Returns undefined unless all entries are erased. */
export async function linkOfTombstones(port: ErasurePort, id: string): Promise<ChatLink | undefined> {
  const lifetime = await lifetimeOf(port, id, Infinity);
  if (lifetime === undefined) return undefined;
  const user = frameworkFormatOf("adk")?.userOf?.(id);
  const owner = user === undefined ? { users: [] } : { source: "adk" as const, users: [digestOf(user)] };
  const { erasedMs: atMs, size } = lifetime;
  return { atMs, conversations: [{ id, size, ...owner }], doubtful: [], marks: [] };
}

/** Returns undefined if the namesakes add nothing to the link. `all` are the links of the chats of its name. */
export async function withLateJoins(
  port: ErasurePort,
  link: ChatLink,
  namesakes: readonly Row[],
  all: readonly ChatLink[],
): Promise<ChatLink | undefined> {
  const { atMs, conversations, unrelated, marks, cachedMarks } = link;
  const stored = storedChatOf(link);
  if (stored === undefined) return undefined;
  const rivals = all.filter((other) => !hasConversation(other, stored.id));
  const free = namesakes.filter((row) => isFree(row, link, rivals) && !mayBeSiblings(stored, row));
  const lifetime = free.length === 0 ? undefined : await lifetimeOf(port, stored.id, stored.size);
  if (lifetime === undefined) return undefined;

  const near = oppositesOf(stored, free).filter(({ id }) => !link.doubtful.includes(id));
  const certain = free.filter((row) => randomIdMarksOf(row).some((mark) => marks.includes(mark)));
  const fitting = near.filter((row) => fits(link, stored, lifetime, row) && !isContested(row, rivals));
  const late = [certain, fitting].find(({ length }) => length === 1) ?? [];
  if (late.length + near.length === 0) return undefined;
  const joined = late.map(({ id, source, users }) => {
    return { id, source, size: 0, users: users.length === 1 ? users.map(digestOf) : [] };
  });
  const doubtful = [...link.doubtful, ...near.map(({ id }) => id)].filter((id) => id !== late[0]?.id);
  // The tombstones stand for all uses of the id, a stored link only for the last.
  const sinceMs = late.length > 0 && isStored(link) ? lifetime.earlierUseEndMs : link.sinceMs;
  return {
    atMs,
    sinceMs,
    conversations: [...conversations, ...joined],
    doubtful,
    unrelated,
    marks,
    cachedMarks,
  };
}

/** True for a traced conversation that is not known to be of this chat or of another. */
function isFree(row: Row, link: ChatLink, rivals: readonly ChatLink[]): boolean {
  if (!isTraced(row) || link.unrelated?.includes(row.id) === true) return false;
  if (row.twins.length > 0 && !isReused(row, link)) return false;
  if ([link, ...rivals].some((each) => hasConversation(each, row.id))) return false;
  return !areOtherUsers(usersOfLink(link), row.users.map(digestOf));
}

/** True if it began before the link, and has been joined to a later thread with the linked id. */
function isReused({ twins, steps }: Row, link: ChatLink): boolean {
  return twins.some((id) => hasConversation(link, id)) && steps.some(({ timeMs }) => timeMs <= link.atMs);
}

/** True if it may as well belong to another stored conversation. */
function isContested(row: Row, rivals: readonly ChatLink[]): boolean {
  const lone = rivals.flatMap(({ conversations }) => (conversations.some(isTraced) ? [] : conversations));
  return row.doubtful.length > 0 || lone.some((each) => haveOneTenant(each, row));
}

function fits(
  link: ChatLink,
  stored: LinkedConversation,
  { firstMs, lastMs, erasedMs }: Lifetime,
  row: Row,
): boolean {
  const timesMs = row.steps.map(({ timeMs }) => timeMs);
  const startMs = timesMs.reduce((least, timeMs) => Math.min(least, timeMs), Infinity);
  const beganMeanwhile = firstMs - turnMsMax <= startMs && startMs <= Math.min(erasedMs, lastMs + turnMsMax);
  const place = withFolderUser(stored, new Set(row.users.map(digestOf)));
  if (!beganMeanwhile || link.conversations.some(isTraced) || !haveOneTenant(place, row)) return false;
  // It had begun at the erasure, but was not among the namesakes.
  const wasUnderWay = link.unrelated !== undefined;
  const sharesUser = row.users.some((user) => stored.users.includes(digestOf(user)));
  const isInterleaved = timesMs.some((timeMs) => firstMs < timeMs && timeMs < lastMs);
  return wasUnderWay || sharesUser || isInterleaved || looksRandom(nameIn(stored.id));
}

/** Tombstones do not tell their source. They may be those of another service's pointers to traces. */
function mayBeSiblings({ id, source }: LinkedConversation, traced: Row): boolean {
  const prefixOf = (contextId: string): string => contextId.replace(/[^/]+\/[^/]+$/, "");
  return source === undefined && prefixOf(id) === prefixOf(traced.id);
}

/** Returns undefined unless all entries up to `through` are erased. */
async function lifetimeOf(port: ErasurePort, id: string, through: number): Promise<Lifetime | undefined> {
  return await port.read(async (outlines) => {
    let lifetime: Lifetime | undefined;
    let allErasedMs = 0;
    for await (const { sequence, appendedAtNs, erased, metadata } of outlines.entries(id, 0n, true)) {
      if (sequence > through) break;
      if (erasesMetadataName in metadata) continue;
      if (erased === undefined) return undefined;
      const [lastMs, erasedMs] = [Number(appendedAtNs) / 1e6, Number(erased.erasedAtNs) / 1e6];
      const beginsUse = lifetime !== undefined && allErasedMs <= lastMs;
      const earlierUseEndMs = beginsUse ? allErasedMs : lifetime?.earlierUseEndMs;
      allErasedMs = Math.max(allErasedMs, erasedMs);
      const firstMs = lifetime?.firstMs ?? lastMs;
      lifetime = { firstMs, lastMs, erasedMs, size: Number(sequence), earlierUseEndMs };
    }
    return lifetime;
  });
}
