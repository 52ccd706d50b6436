import type { Entry } from "../../../core/entry.ts";
import { aiSdkEntry } from "./ai-sdk.ts";
import { claudeEntry } from "./claude.ts";
import type { FrameworkEntry } from "./format.ts";
import { langGraphEntry } from "./langgraph.ts";
import { telemetryEntry } from "./telemetry.ts";

/** Returns undefined for a plain entry. `json` is the decoded payload. */
export function frameworkEntryOf(entry: Entry, json: unknown): FrameworkEntry | undefined {
  return (
    telemetryEntry(entry) ??
    langGraphEntry(entry, json) ??
    aiSdkEntry(entry, json) ??
    claudeEntry(entry, json)
  );
}
