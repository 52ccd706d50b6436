import type { Entry } from "../../../core/entry.ts";
import { adkEntry } from "./adk.ts";
import { aiSdkEntry } from "./ai-sdk.ts";
import { claudeEntry } from "./claude.ts";
import type { FrameworkEntry } from "./format.ts";
import { langGraphEntry } from "./langgraph.ts";
import { langGraphStoreEntry } from "./langgraph-store.ts";
import { openAiAgentsEntry } from "./openai-agents.ts";
import { pydanticAiEntry } from "./pydantic-ai.ts";
import { telemetryEntry } from "./telemetry.ts";

/** Returns undefined for a plain entry. `json` is the decoded payload. */
export function frameworkEntryOf(entry: Entry, json: unknown): FrameworkEntry | undefined {
  return (
    // The key of a store's item is the user's, and may look like that of any other format.
    langGraphStoreEntry(entry, json) ??
    telemetryEntry(entry) ??
    langGraphEntry(entry, json) ??
    aiSdkEntry(entry, json) ??
    claudeEntry(entry, json) ??
    openAiAgentsEntry(entry, json) ??
    pydanticAiEntry(entry, json) ??
    adkEntry(entry, json)
  );
}
