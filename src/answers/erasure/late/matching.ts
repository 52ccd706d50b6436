/**
 * Decides whether an erasure covers a user or a conversation that a trace names.
 *
 * @module
 */

import { covers, onContext } from "../../../record/access/scopes.ts";
import { areApart, nearnessOf, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { looksRandom } from "../../../readers/twins/step-marks.ts";
import { Application } from "../subject/application.ts";
import { turnMsMax } from "../links/late-joins.ts";
import { haveOneTenant, withFolderUser } from "../links/namesakes.ts";
import { nameIn } from "../model/names.ts";
import type { ErasureMarker, Place } from "./marker.ts";
import type { ErasedChat } from "./recent-markers.ts";

export interface TraceSigns {
  readonly contextId: string;
  readonly beganMs: number;
  readonly users: ReadonlySet<string>;
  /** As in `ChatLink`. */
  readonly marks: ReadonlySet<number>;
}

/** `service` is the context of a service that has sent the record. */
export function coversUser(
  erasure: ErasureMarker,
  service: string,
  { contextId, beganMs }: TraceSigns,
): boolean {
  const { prefix, folders, atMs } = erasure;
  const folder = `${service}/`;
  if (beganMs >= atMs || !mayErase(erasure, contextId)) return false;
  // Tenants may share the folder of the traces, and have their own services.
  if (!mayErase(erasure, service) && !mayErase(erasure, folder)) return false;
  if (contextId.startsWith(prefix) || folders.includes(folder)) return true;
  return new Application(prefix, []).ofService(folder) === "own";
}

/**
 * Tells if the traced conversation `id` is a half of the chat. One that the erasure did not know is matched with the stored half as
 * the late half of a deleted thread is.
 */
export function matchOf(chat: ErasedChat, id: string, trace: TraceSigns): "certain" | "doubtful" | undefined {
  const { stored, traced, cause } = chat;
  if (trace.beganMs >= cause.atMs) return undefined;
  const isAllowed = mayErase(cause, id) && mayErase(cause, trace.contextId);
  if (traced.includes(id)) return isAllowed ? "certain" : "doubtful";
  if (stored === undefined || stored.unrelated.includes(id)) return undefined;
  if (stored.marks.some((mark) => trace.marks.has(mark))) return isAllowed ? "certain" : "doubtful";

  const half: Place = { id, source: "otel" };
  const nearness = (other: Place): number => nearnessOf(prefixWordsOf(other), prefixWordsOf(half));
  const rivals = stored.rivals.filter((rival) => haveOneTenant(rival, half));
  const place = withFolderUser(stored, trace.users);
  if (areApart(prefixWordsOf(place), prefixWordsOf(half))) return undefined;
  if (rivals.some((rival) => nearness(rival) > nearness(place))) return undefined;
  const beganMeanwhile =
    stored.firstMs - turnMsMax <= trace.beganMs && trace.beganMs <= stored.lastMs + turnMsMax;
  const isOnlyHalf =
    traced.length === 0 || chat.users.some((user) => trace.users.has(user)) || looksRandom(nameIn(id));
  const fits = haveOneTenant(place, half) && rivals.length === 0 && beganMeanwhile && isOnlyHalf;
  return fits && isAllowed ? "certain" : "doubtful";
}

function mayErase({ scopes }: ErasureMarker, contextId: string): boolean {
  return covers(scopes, onContext("erase", contextId));
}
