/**
 * The AI SDK ends the open spans of a stopped run without an error. Every other span of a call or a run has its reason or its error.
 *
 * @module
 */

import type { Span } from "../trace.ts";
import type { Operation } from "./operations.ts";

/** Of its current integration, and of the earlier one. */
const scopes: ReadonlySet<string | undefined> = new Set(["gen_ai", "ai"]);

export function isStoppedCall({ layers }: Operation): boolean {
  return layers.every((span) => span.kind === "llm" && hasNoOutcome(span));
}

/** The span of its run is its parent, or that of its step. */
export function isStoppedTool({ span }: Operation): boolean {
  const around = [span.parent, span.parent?.parent].filter((outer) => outer !== undefined);
  const run = around.find(({ model }) => model !== undefined);
  return run !== undefined && [span, run].every(hasNoOutcome);
}

function hasNoOutcome(span: Span): boolean {
  const { instrumentation, isError, finish, tokens, ownUsage, callId, kind } = span;
  if (!scopes.has(instrumentation.name) || isError || (finish ?? tokens ?? ownUsage) !== undefined)
    return false;
  const { output, caveats } = span.contents;
  const hasResponse = output.messages.length > 0 || (kind === "llm" && callId !== undefined);
  return !hasResponse && caveats.length === 0 && !span.readLoose?.()?.counts.length;
}
