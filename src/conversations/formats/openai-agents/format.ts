import type { FrameworkFormat } from "../format.ts";
import { OpenAiAgentsReader } from "./reader.ts";
import { openAiAgentsEntry } from "./words.ts";

export const openAiAgents: FrameworkFormat = {
  recognises: ({ key, metadata }) => key.startsWith("item:") && "sdk" in metadata,
  Reader: OpenAiAgentsReader,
  wordsOf: openAiAgentsEntry,
};
