import type { Edit } from "./edited-sources.ts";

/**
 * Bounds that no story of some hundred entries reaches, made so small that it does: contexts are forgotten and read again,
 * histories, archives and sets travel in pieces, and whoever was away copies what it lacks before it takes over.
 */
export const smallBounds: readonly Edit[] = [
  { find: "replicasCachedMax: 16_384", replace: "replicasCachedMax: 1" },
  { find: "offerBytesMax: 1 * MiB", replace: "offerBytesMax: 1" },
  {
    find: "const stageEntriesMax = 4096",
    replace: "const stageEntriesMax = 2",
  },
  { find: "const fewEntries = 1000", replace: "const fewEntries = 1" },
  { find: "peerSetCallsMax: 256", replace: "peerSetCallsMax: 3" },
  { find: "peerSetAnswerBytes: 4 * MiB", replace: "peerSetAnswerBytes: 200" },
  { find: "const digestsAtOnce = 256", replace: "const digestsAtOnce = 2" },
  { find: "const smallContextBytes = 32 * 1024", replace: "const smallContextBytes = 500" },
];
