import { idOf } from "../../../adapters/names.ts";
import type { FrameworkFormat } from "../format.ts";
import { AdkReader } from "./reader.ts";
import { adkEntry, memoryKey } from "./words.ts";

export const adk: FrameworkFormat = {
  recognises: ({ key, metadata }) => /^(?:events?|created)$/.test(key) && "follows" in metadata,
  isShared: ({ key, metadata }) =>
    /^change:[\da-f]{32,64}$/.test(key) || (memoryKey.test(key) && "text" in metadata),
  Reader: AdkReader,
  wordsOf: adkEntry,
  userOf: (contextId) => idOf(/\/sessions\/([^/]+)\/[^/]+$/.exec(contextId)?.[1] ?? "") || undefined,
};
