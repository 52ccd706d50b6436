import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import type { Listing } from "./listing.ts";

export interface Shown extends Listing {
  /** When contexts were last seen to grow, by the clock of the page. */
  readonly grewMs: ReadonlyMap<string, number>;
}

const activeMs = 10_000;

export function withGrowth(listing: Listing, before: Shown | undefined): Shown {
  const known = new Map(before?.contexts.map(({ contextId, latestSequence }) => [contextId, latestSequence]));
  const grewMs = listing.contexts.map(({ contextId, latestSequence }): [string, number] => {
    const hasGrown = before !== undefined && known.get(contextId) !== latestSequence;
    return [contextId, hasGrown ? Date.now() : (before?.grewMs.get(contextId) ?? 0)];
  });
  return { ...listing, grewMs: new Map(grewMs) };
}

export function hasJustGrown({ grewMs }: Shown, { contextId }: ContextInfo): boolean {
  return Date.now() - (grewMs.get(contextId) ?? 0) < activeMs;
}
