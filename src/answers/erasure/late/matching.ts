/**
 * Decides whether an erasure covers a user or a conversation that a trace names.
 *
 * @module
 */

import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { areApart, nearnessOf, type Place, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { looksRandom } from "../../../readers/twins/step-marks.ts";
import { turnMsMax } from "../links/late-joins.ts";
import { haveOneTenant, withFolderUser } from "../links/namesakes.ts";
import { digestOf } from "../model/chat-link.ts";
import { nameIn } from "../model/names.ts";
import { Application } from "../subject/application.ts";
import { type ErasureMarker, mayErase, type RecordLinks } from "./marker.ts";
import type { ErasedChat, RecentMarkers } from "./recent-markers.ts";
import { namedBy } from "./record-tree.ts";

export interface KnownTrace {
  readonly contextId: string;
  readonly beganMs: number;
  /** Those that are stored, have just arrived, or were kept out. */
  readonly records: readonly RecordLinks[];
  /** Tells if an erasure on request has taken the span with this id. */
  readonly isErased: (spanId: string) => boolean;
}

interface TraceSigns extends Pick<KnownTrace, "contextId" | "beganMs"> {
  readonly users: ReadonlySet<string>;
  /** As in `ChatLink`. */
  readonly marks: ReadonlySet<number>;
}

export interface Match {
  /** In one trace, a name means the same conversation in every service. */
  readonly conversation: string | undefined;
  readonly chat: ErasedChat;
  readonly isCertain: boolean;
  /** True if nobody else is likely to have drawn the chat's id. */
  readonly isUnique: boolean;
}

/** Returns the erased users and chats that the records of a trace name. */
export function matchesOf(
  { contextId, beganMs, records }: KnownTrace,
  markers: RecentMarkers,
): { erasedUsers: Map<string, ErasureMarker>; matches: Match[] } {
  const users = new Set(records.flatMap(({ user }) => user ?? []));
  const signs = { contextId, beganMs, users, marks: new Set(records.flatMap(({ mark }) => mark ?? [])) };
  const [erasedUsers, matches] = [new Map<string, ErasureMarker>(), [] as Match[]];
  const senders = new Map(records.map((record) => [`${record.user} ${record.service}`, record]));
  for (const { user, service } of senders.values()) {
    const erasure = user && markers.erasuresOf(user).find((each) => coversUser(each, service, signs));
    if (user && erasure) erasedUsers.set(user, erasure);
  }
  for (const list of new Set(records.flatMap((record) => record.list ?? []))) {
    const name = chatNameOf(list);
    const [conversation, isUnique] = [namedBy({ list }), looksRandom(name)];
    for (const chat of markers.chatsOf(digestOf(name))) {
      const hasTrace = [...chat.wholeTraces, ...chat.partTraces].includes(contextId);
      const match = hasTrace ? "certain" : matchOf(chat, list, signs);
      if (match !== undefined) matches.push({ conversation, chat, isCertain: match === "certain", isUnique });
    }
  }
  return { erasedUsers, matches };
}

/** `service` is the context of a service that has sent the record. */
function coversUser(erasure: ErasureMarker, service: string, trace: TraceSigns): boolean {
  const { prefix, folders, atMs } = erasure;
  const folder = `${service}/`;
  if (trace.beganMs >= atMs || !mayErase(erasure, trace.contextId)) return false;
  // Tenants may share the folder of the traces, and have their own services.
  if (!mayErase(erasure, service) && !mayErase(erasure, folder)) return false;
  if (trace.contextId.startsWith(prefix) || folders.includes(folder)) return true;
  return new Application(prefix, []).ofService(folder) === "own";
}

/**
 * Tells if the traced conversation `id` belongs to the chat. One that the erasure did not know is matched with the stored chat, as
 * the late traces of a deleted thread are.
 */
export function matchOf(chat: ErasedChat, id: string, trace: TraceSigns): "certain" | "doubtful" | undefined {
  const { stored, traced, cause } = chat;
  if (trace.beganMs >= cause.atMs) return undefined;
  const ifAllowed = mayErase(cause, id) && mayErase(cause, trace.contextId) ? "certain" : "doubtful";
  if (traced.includes(id)) return ifAllowed;
  if (stored === undefined || stored.unrelated.includes(id)) return undefined;
  if (stored.marks.some((mark) => trace.marks.has(mark))) return ifAllowed;

  const late: Place = { id, source: "otel" };
  const nearness = (other: Place): number => nearnessOf(prefixWordsOf(other), prefixWordsOf(late));
  const rivals = stored.rivals.filter((rival) => haveOneTenant(rival, late));
  const place = withFolderUser(stored, trace.users);
  if (areApart(prefixWordsOf(place), prefixWordsOf(late))) return undefined;
  if (rivals.some((rival) => nearness(rival) > nearness(place))) return undefined;
  const beganMeanwhile =
    stored.firstMs - turnMsMax <= trace.beganMs && trace.beganMs <= stored.lastMs + turnMsMax;
  const isOnlyOne =
    traced.length === 0 || chat.users.some((user) => trace.users.has(user)) || looksRandom(nameIn(id));
  const fits = haveOneTenant(place, late) && rivals.length === 0 && beganMeanwhile && isOnlyOne;
  return fits ? ifAllowed : "doubtful";
}
