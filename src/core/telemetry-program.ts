/**
 * Recognises the spans and log records that Claude Code and Codex send about themselves. Users may rename the service, so its name
 * is not used.
 *
 * @module
 */

type Fields = Readonly<Record<string, unknown>>;

export type TelemetryProgram = "claude" | "codex";

export const claudeNamePrefix = "claude_code.";

/** `record` is a span or a log record. */
export function programOf(
  record: { readonly name?: unknown; readonly body?: unknown },
  attributes: Fields | undefined,
): TelemetryProgram | undefined {
  if (begins(record.name ?? record.body, claudeNamePrefix)) return "claude";
  return isOfCodex(attributes) ? "codex" : undefined;
}

/** Returns the thread that a record of Codex names. Its spans have `thread_id` also around the work of other threads. */
export function codexThreadOf(attributes: Fields | undefined): unknown {
  if (attributes === undefined || !isOfCodex(attributes)) return undefined;
  return attributes["conversation.id"] ?? ("event.name" in attributes ? attributes["thread_id"] : undefined);
}

/** A subagent of Claude Code has its own id as `gen_ai.conversation.id`. Returns the session that it works for. */
export function subagentsSessionOf(attributes: Fields | undefined): unknown {
  const agent = attributes?.["agent_id"];
  const isSubagent = agent !== undefined && agent === attributes?.["gen_ai.conversation.id"];
  return isSubagent && "span.type" in attributes ? attributes["session.id"] : undefined;
}

/** The `target` of a span is the Rust module that has written it. */
function isOfCodex(attributes: Fields | undefined): boolean {
  return begins(attributes?.["event.name"], "codex.") || begins(attributes?.["target"], "codex_");
}

function begins(value: unknown, start: string): boolean {
  return typeof value === "string" && value.startsWith(start);
}
