/**
 * Spans that repeat a photo and a history, which releases from 0.8.0 on store once. The one that brought the photo is erased.
 *
 * @module
 */

import { photoNamed, textNamed } from "../../test/store/repeating-rows.ts";
import { type Call, rpc, type Target } from "./calls.ts";
import { entry } from "./content.ts";
import { append } from "./fill.ts";
import type { Release } from "./release.ts";

export const firstSharingRelease = "0.8.0";

const contextIds = [1, 2, 3].map((turn) => `repeats/turn-${turn}`);

export async function fillSharedValues(release: Release, server: Target): Promise<void> {
  let history = photoNamed("recorded");
  for (const contextId of contextIds) {
    history += ` ${textNamed(contextId, 3000)}`;
    await append(server, contextId, [entry("span", `${contextId} ${history}`)]);
  }
  await release.run(["erase", `${contextIds[0]}@1`, "--yes"], server);
}

export const sharedValueReads: readonly Call[] = contextIds.flatMap((contextId) => [
  rpc("ContextService/Get", { contextId }),
  rpc("IntegrityService/GetTreeHead", { contextId }),
]);

/** Throws if a release that should share values has shared none, so that its recording would pin nothing. */
export function requireShared(release: Release, place: string, hasValues: () => boolean): void {
  if (release.isAtLeast(firstSharingRelease) && !hasValues())
    throw new Error(`${place} has no shared value.`);
}
