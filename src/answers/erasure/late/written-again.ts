/**
 * Finds the places that have got a user's words again since an erasure, without the user's name: a run that was under way has stored
 * its history once more, a late trace could not be judged, or one that was kept out was the only link to a stored chat.
 *
 * @module
 */

import { erasesMetadataName, erasureIn } from "../../../core/erasure.ts";
import { dayMs } from "../../../core/time-text.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { getDefaults, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { unlessDenied } from "../../../readers/members.ts";
import { Application } from "../subject/application.ts";
import { areOtherUsers, oppositesOf } from "../links/namesakes.ts";
import { digestOf, isTraced, type ChatLink } from "../model/chat-link.ts";
import { isResumedThread } from "../links/resumed-thread.ts";
import type { Stay } from "../model/parts.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import type { Lead } from "./marker.ts";
import { entriesOf } from "./trace-records.ts";

export interface WrittenAgain {
  readonly id: string;
  /** Set if it is certain to be the user's chat. */
  readonly note?: ChatLink | undefined;
  readonly stays: readonly Stay[];
}

/** What comes later than this after an erasure is not from a run that was under way. */
const runMsMax = dayMs;

const storedAgain =
  "has got entries since the user's erasure, perhaps from a run that was under way; erase it by its id if they are the user's";
const tracedLate =
  "has spans that began before the user's erasure and arrived after it; erase it by its id if they are the user's";
const namedLate =
  "names no user, and has the id of a trace of the user that arrived after the erasure and was kept out; erase it by its id if it is the user's";

export async function* writtenAgain(
  { port, request: { prefix = "" } }: Erasure,
  user: string,
): AsyncGenerator<WrittenAgain, void> {
  const application = new Application(prefix, []);
  for (const lead of await port.links.markers.leadsOf(digestOf(user), port.gaps)) {
    const { contextId, role, service } = lead;
    const folder = service === undefined ? contextId.replace(/[^/]*$/, "") : `${service}/`;
    const isInPrefix = contextId.startsWith(prefix);
    const isNear = isInPrefix || application.ofService(folder) !== "other";
    if (role === "kept-out") {
      const isOwn = (id: string): boolean =>
        isInPrefix || application.ofService(id.replace(/[^/]*$/, "")) !== "other";
      for (const id of (await unlessDenied(storedChatsOf(port, lead))) ?? [])
        if (isOwn(id)) yield { id, stays: [{ contextId: id, why: namedLate }] };
      continue;
    }
    if (role === "settled" || !isNear) continue;
    const found = await unlessDenied(follow(port, lead, digestOf(user), isInPrefix));
    if (found !== undefined && (found.note !== undefined || found.stays.length > 0)) yield found;
  }
}

async function follow(
  port: ErasurePort,
  lead: Lead,
  user: string,
  isInPrefix: boolean,
): Promise<WrittenAgain> {
  const { contextId: id, role, source, atMs, users = [user] } = lead;
  const state = await port.stateOf(id);
  const hasEntries = state?.isErased === false;
  if (role === "trace") return { id, stays: hasEntries ? [{ contextId: id, why: tracedLate }] : [] };
  const stays = role === "member" || (role === "traced" && !hasEntries) ? [] : await lateHalvesOf(port, lead);
  if (role === "traced" || !hasEntries) return { id, stays };
  const half = { id, source, size: Number(state.size), users };
  const note = { atMs, conversations: [half], doubtful: [], marks: [] };
  if (role === "stored" && isInPrefix && (await isResumedThread(port, note))) return { id, note, stays };
  const isSoon = await port.read((outlines) => beginsBy(outlines.entries(id, 0n), atMs + runMsMax));
  const named = role === "stored" && isSoon ? await usersIn(port, { id, source, parts: [] }) : [];
  const isDoubtful = isSoon && !areOtherUsers(users, named.map(digestOf));
  return { id, stays: isDoubtful ? [{ contextId: id, why: storedAgain }, ...stays] : stays };
}

/** Returns the traced conversations of the chat's name that have steps from before the erasure, and name no user. */
async function lateHalvesOf(port: ErasurePort, lead: Lead): Promise<Stay[]> {
  const { contextId: id, role, source, atMs, unrelated } = lead;
  if (role === "stored" && unrelated === undefined) return [];
  const rows = await port.links.namesakesOf(id);
  const near = role === "stored" ? oppositesOf({ id, source }, rows) : rows.filter((row) => row.id === id);
  return near
    .filter((row) => isTraced(row) && row.users.length === 0 && unrelated?.includes(row.id) !== true)
    .filter(
      ({ twins, steps }) => twins.every((twin) => twin === id) && steps.some(({ timeMs }) => timeMs < atMs),
    )
    .map((row) => ({ contextId: row.id, why: tracedLate }));
}

/** Returns the stored chats that have the name and tenant of a traced conversation, name no user, and are no later use of the id. */
async function storedChatsOf(port: ErasurePort, { contextId, atMs }: Lead): Promise<string[]> {
  const rows = await port.links.namesakesOf(contextId);
  const ids: string[] = [];
  for (const { id, users } of oppositesOf({ id: contextId, source: "otel" }, rows))
    if (
      users.length === 0 &&
      (await port.read((outlines) => beginsBy(outlines.entries(id, 0n), atMs + runMsMax)))
    )
      ids.push(id);
  return ids;
}

/** Tells if a lead must outlast the marks, because its context has entries that nothing else may lead to. */
export async function isLeadNeeded(ledger: Pick<LedgerApi, "get">, lead: Lead): Promise<boolean> {
  const { contextId, role, atMs } = lead;
  const newest = { ...getDefaults, contextId, limit: 1, newestFirst: true, isCheck: true };
  const [row] = role === "settled" || role === "kept-out" ? [] : (await ledger.get(newest)).entries;
  if (row === undefined || erasureIn(row)?.isWhole === true) return false;
  return await beginsBy(entriesOf(ledger, contextId, 0n), atMs + runMsMax);
}

/** Tells if the first entry with contents had arrived by a time. */
async function beginsBy(entries: AsyncIterable<Entry>, timeMs: number): Promise<boolean> {
  for await (const { erased, metadata, appendedAtNs } of entries)
    if (erased === undefined && !(erasesMetadataName in metadata))
      return Number(appendedAtNs) / 1e6 <= timeMs;
  return false;
}
