import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";

interface Page {
  readonly contexts: readonly ContextInfo[];
}

export interface Growth {
  /** When contexts were last seen to grow, by the clock of the page. */
  readonly grewMs: ReadonlyMap<string, number>;
}

const activeMs = 10_000;

export function withGrowth<Listed extends Page>(
  listing: Listed,
  before: (Page & Growth) | undefined,
): Listed & Growth {
  const known = new Map(before?.contexts.map(({ contextId, latestSequence }) => [contextId, latestSequence]));
  // A context also enters a page when another one leaves it, or when its node answers again.
  const isNewer = (timeNs: bigint): boolean =>
    before?.contexts.every(({ lastAppendedAtNs }) => lastAppendedAtNs <= timeNs) === true;
  const grewMs = listing.contexts.map(({ contextId, latestSequence, lastAppendedAtNs }): [string, number] => {
    const hasGrown = known.has(contextId)
      ? known.get(contextId) !== latestSequence
      : isNewer(lastAppendedAtNs);
    return [contextId, hasGrown ? Date.now() : (before?.grewMs.get(contextId) ?? 0)];
  });
  return { ...listing, grewMs: new Map(grewMs) };
}

export function hasJustGrown({ grewMs }: Growth, { contextId }: ContextInfo): boolean {
  return Date.now() - (grewMs.get(contextId) ?? 0) < activeMs;
}
