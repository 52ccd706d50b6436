/**
 * The registry of frameworks. A new one is a folder beside this file, and a line here.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { telemetryEntry } from "./otel/words.ts";
import { adk } from "./adk/reader.ts";
import { aiSdk } from "./ai-sdk/reader.ts";
import { claude } from "./claude/reader.ts";
import { codex } from "./codex/reader.ts";
import type { FrameworkFormat } from "./format.ts";
import { gemini } from "./gemini/reader.ts";
import { langGraph } from "./langgraph/reader.ts";
import { langGraphStoreEntry } from "./langgraph/store-words.ts";
import { openAiAgents } from "./openai-agents/reader.ts";
import { chatGptEntry } from "./plain/chatgpt.ts";
import { openWebUiEntry } from "./plain/open-webui.ts";
import { pydanticAi } from "./pydantic-ai/reader.ts";
import { feedbackEntry } from "./feedback-words.ts";
import type { FrameworkEntry } from "./words.ts";

export const frameworks = {
  langgraph: langGraph,
  "ai-sdk": aiSdk,
  claude,
  "openai-agents": openAiAgents,
  "pydantic-ai": pydanticAi,
  adk,
  codex,
  gemini,
} satisfies Record<string, FrameworkFormat>;

export type Framework = keyof typeof frameworks;

/** Returns undefined for the sources `plain` and `otel`. */
export function frameworkFormatOf(source: string): FrameworkFormat | undefined {
  return Object.hasOwn(frameworks, source) ? frameworks[source as Framework] : undefined;
}

/** The store is first: the key of its item is the user's, and may look like that of any other format. */
const wordReaders = [
  langGraphStoreEntry,
  telemetryEntry,
  feedbackEntry,
  openWebUiEntry,
  chatGptEntry,
  ...Object.values(frameworks).map(({ wordsOf }) => wordsOf),
];

/** Returns undefined for a plain entry. `json` is the decoded payload. */
export function frameworkEntryOf(entry: Entry, json: unknown): FrameworkEntry | undefined {
  for (const wordsOf of wordReaders) {
    const found = wordsOf(entry, json);
    if (found !== undefined) return found;
  }
  return undefined;
}
