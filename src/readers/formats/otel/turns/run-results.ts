/**
 * The results of tools among the messages that a run returns. They count where neither a tool's span nor a model's input has them.
 *
 * @module
 */

import type { ToolResult } from "../../../message.ts";
import type { Span } from "../trace.ts";
import { neighboursMax } from "./model-calls.ts";

export class RunResults {
  readonly #bySpan = new Map<Span, ReadonlyMap<string, ToolResult>>();

  /** Searches the nearest ancestors of a span. */
  find(callId: string, { parent }: Span): { result: ToolResult; span: Span } | undefined {
    for (
      let span = parent, level = 0;
      span !== undefined && level < neighboursMax;
      span = span.parent, level += 1
    ) {
      const results = this.#bySpan.get(span) ?? resultsOf(span);
      this.#bySpan.set(span, results);
      const result = results.get(callId);
      if (result !== undefined) return { result, span };
    }
    return undefined;
  }
}

function resultsOf({ contents: { output, history } }: Span): Map<string, ToolResult> {
  const parts = [...output.messages, ...history].flatMap((message) => message.parts);
  return new Map(parts.filter((part) => part.kind === "result").map((result) => [result.callId, result]));
}
