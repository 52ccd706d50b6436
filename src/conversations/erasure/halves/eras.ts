/**
 * An application may use the id of a deleted thread again, for another user. The traced half then has the traces of both, and the
 * notes divide them: a trace belongs to the first note after its arrival.
 *
 * @module
 */

import { sampleOf } from "../../members.ts";
import type { TraceFacts } from "../plan.ts";
import type { ErasurePort } from "../port.ts";
import { areOtherUsers } from "./namesakes.ts";
import { digestOf, isTraced, type Note, usersOfNote } from "./note.ts";

export interface Era {
  readonly note: Note;
  /** The state of the stored half. `reused`: it was erased, and has had other entries since. */
  readonly stored: "intact" | "erased" | "reused";
  /** True if the request names this chat. */
  readonly isNamed: boolean;
  /** The request takes only traces that arrived after this time. */
  readonly sinceMs: number;
}

/** A turn that runs while its thread is deleted goes on for a while. */
const afterwardsMsMax = 5 * 60_000;

export async function storedStateOf(port: ErasurePort, { halves }: Note): Promise<Era["stored"]> {
  const stored = halves.find((half) => !isTraced(half));
  if (stored === undefined) return "erased";
  const [first] = await port.read((outlines) => sampleOf(outlines, stored.id, true));
  if (first !== undefined) return first.sequence <= stored.size ? "intact" : "reused";
  const { size = 0n } = (await port.stateOf(stored.id)) ?? {};
  return size <= stored.size + 1 ? "erased" : "reused";
}

/** True if the era's chat is deleted, and was that of other users than the request's. */
export function isAnothers({ note, stored, isNamed }: Era): boolean {
  return !isNamed && stored !== "intact" && usersOfNote(note).size > 0;
}

/** Takes the eras of one traced half, the oldest first. `isCurrent` is true if the request also names the chat that it has today. */
export function isInNamedEra(trace: TraceFacts, eras: readonly Era[], isCurrent: boolean): boolean {
  const later = eras.filter((era) => isBeforeEnd(trace, era));
  const [own] = later;
  if (own !== undefined && isAnothers(own)) return false;
  return isCurrent || later.some(({ isNamed, sinceMs }) => isNamed && sinceMs < trace.arrivalMs);
}

function isBeforeEnd({ arrivalMs, startMs, users }: TraceFacts, { note, stored }: Era): boolean {
  if (areOtherUsers(usersOfNote(note), users.map(digestOf))) return false;
  return arrivalMs <= note.atMs || (stored !== "reused" && startMs <= note.atMs + afterwardsMsMax);
}
