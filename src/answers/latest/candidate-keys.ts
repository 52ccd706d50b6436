/**
 * Spares a rare filter the fold of a whole context. Only a key that has a candidate can match. The candidate may be an older
 * version, so the caller still judges the key's newest entry.
 *
 * @module
 */

import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import type { Stretch } from "../scan/candidate-set.ts";
import { keyToRead, pageEntriesMax, type Unread } from "../scan/selection-reader.ts";
import type { VersionSource } from "./versions.ts";

/** Each candidate costs two reads in every call, whereas a fold is kept for later calls. */
const candidatesMax = 64;
const candidateShareMax = 1 / 32;

/** Returns undefined if a fold is the better way. Throws for a damaged entry. */
export async function candidateKeys(
  { reader, isVersion }: VersionSource,
  { contextId, head }: ContextInfo,
): Promise<string[] | undefined> {
  const candidates = await reader.candidatesBefore(head.latest);
  if (candidates === undefined) return undefined;
  const stretches: Stretch[] = [];
  let room = Math.min(candidatesMax, head.latest * candidateShareMax);
  for (let next = candidates.next(contextId, 0, head.latest); next !== undefined;) {
    room -= next.through - next.from + 1;
    if (room < 0) return undefined;
    stretches.push(next);
    next = candidates.next(contextId, next.through, head.latest);
  }
  const keys = new Set<string>();
  for (const { from, through } of stretches)
    for (let unread: Unread | undefined = { contextId, after: from - 1, through }; unread !== undefined;) {
      await reader.slot.reading.pause();
      const { entries, rest, damage } = await reader.read(unread, "", pageEntriesMax);
      if (damage !== undefined) throw damage;
      for (const { entry } of entries) if (isVersion(entry)) keys.add(entry.key);
      unread = rest;
    }
  return keys.values().every((key) => keyToRead(key) !== "") ? [...keys] : undefined;
}
