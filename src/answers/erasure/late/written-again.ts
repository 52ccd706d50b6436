/**
 * Finds the places that have got a user's words again since an erasure, without the user's name: a run that was under way has stored
 * its history once more, a late trace could not be judged, or one that was kept out was the only link to a stored chat.
 *
 * @module
 */

import { dayMs } from "../../../core/time-text.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { unlessDenied } from "../../../readers/members.ts";
import { areOtherUsers, oppositesOf } from "../links/namesakes.ts";
import { isResumedThread } from "../links/id-uses.ts";
import { type ChatLink, digestOf, isTraced } from "../model/chat-link.ts";
import { usersIn } from "../model/conversation-users.ts";
import { folderOf } from "../model/names.ts";
import { hasContents, type Stay } from "../model/parts.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { Application } from "../subject/application.ts";
import type { Lead } from "./marker.ts";
import { entriesOf, type Reading } from "./pages.ts";

interface WrittenAgain {
  readonly id: string;
  /** Set if it is certain to be the user's chat. */
  readonly link?: ChatLink | undefined;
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

export async function* writtenAgain({ port, request }: Erasure, user: string): AsyncGenerator<WrittenAgain> {
  const { prefix = "" } = request;
  const application = new Application(prefix, []);
  const isNear = (folder: string): boolean => application.ofService(folder) !== "other";
  for (const lead of await port.links.markers.leadsOf(digestOf(user), port.gaps)) {
    const { contextId, role, service } = lead;
    const isInPrefix = contextId.startsWith(prefix);
    if (role === "kept-out") {
      for (const id of (await unlessDenied(storedChatsOf(port, lead))) ?? [])
        if (isInPrefix || isNear(folderOf(id))) yield { id, stays: [{ contextId: id, why: namedLate }] };
    } else if (role !== "settled" && (isInPrefix || isNear(service ? `${service}/` : folderOf(contextId))))
      yield (await unlessDenied(follow(port, lead, isInPrefix))) ?? { id: contextId, stays: [] };
  }
}

async function follow(port: ErasurePort, lead: Lead, isInPrefix: boolean): Promise<WrittenAgain> {
  const { contextId: id, role, source, atMs, users = [lead.user] } = lead;
  const state = await port.stateOf(id);
  const hasEntries = state?.isErased === false;
  if (role === "trace") return { id, stays: hasEntries ? [{ contextId: id, why: tracedLate }] : [] };
  const stays = role === "member" || (role === "traced" && !hasEntries) ? [] : await lateTracesOf(port, lead);
  if (role === "traced" || !hasEntries) return { id, stays };
  const conversations = [{ id, source, size: Number(state.size), users }];
  const link = { atMs, conversations, doubtful: [], marks: [] };
  if (role === "stored" && isInPrefix && (await isResumedThread(port, link))) return { id, link, stays };
  const isSoon = await port.read((outlines) => beginsSoon(outlines.entries(id, 0n), lead));
  const named = role === "stored" && isSoon ? await usersIn(port, { id, source }) : [];
  const isDoubtful = isSoon && !areOtherUsers(users, named.map(digestOf));
  return { id, stays: isDoubtful ? [{ contextId: id, why: storedAgain }, ...stays] : stays };
}

/** Returns the traced conversations of the chat's name that have steps from before the erasure, and name no user. */
async function lateTracesOf(port: ErasurePort, lead: Lead): Promise<Stay[]> {
  const { contextId: id, role, source, atMs, unrelated } = lead;
  if (role === "stored" && unrelated === undefined) return [];
  const rows = await port.links.namesakesOf(id);
  const near = role === "stored" ? oppositesOf({ id, source }, rows) : rows.filter((row) => row.id === id);
  return near
    .filter((row) => isTraced(row) && row.users.length === 0 && unrelated?.includes(row.id) !== true)
    .filter((row) => row.twins.every((twin) => twin === id) && row.steps.some(({ timeMs }) => timeMs < atMs))
    .map((row) => ({ contextId: row.id, why: tracedLate }));
}

/** Returns the stored chats that have the name and tenant of a traced conversation, name no user, and are no later use of the id. */
async function storedChatsOf(port: ErasurePort, lead: Lead): Promise<string[]> {
  const rows = await port.links.namesakesOf(lead.contextId);
  const ids: string[] = [];
  for (const { id, users } of oppositesOf({ id: lead.contextId, source: "otel" }, rows))
    if (users.length === 0 && (await port.read((outlines) => beginsSoon(outlines.entries(id, 0n), lead))))
      ids.push(id);
  return ids;
}

/** Tells if a lead must outlast the markers, because its context has entries that nothing else may lead to. */
export async function isLeadNeeded(ledger: Reading, lead: Lead): Promise<boolean> {
  if (lead.role === "settled" || lead.role === "kept-out") return false;
  return await beginsSoon(entriesOf(ledger, lead.contextId), lead);
}

/** Tells if the first entry with contents may be from a run that was under way at the time of the lead. */
async function beginsSoon(entries: AsyncIterable<Entry>, { atMs }: Lead): Promise<boolean> {
  for await (const entry of entries)
    if (hasContents(entry)) return Number(entry.appendedAtNs) / 1e6 <= atMs + runMsMax;
  return false;
}
