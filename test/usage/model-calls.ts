/**
 * Traced calls of models, each a chat of its own.
 *
 * @module
 */

import type { JsonObject } from "../../src/core/json-values.ts";

let spanCount = 0;

/** A call without the name that has answered has failed. */
export function modelCalls(
  service: string,
  calls: readonly (readonly [asked: string, answered?: string])[],
): JsonObject[] {
  return calls.map(([asked, answered]) => {
    const id = String((spanCount += 1));
    const startMs = Date.now() - 3_600_000 + 1000 * spanCount;
    const answer = {
      "gen_ai.response.model": answered,
      "gen_ai.usage.input_tokens": 1000,
      "gen_ai.usage.output_tokens": 100,
      "gen_ai.output.messages": JSON.stringify([{ role: "assistant", content: `Answer ${id}` }]),
    };
    return {
      traceId: id.padStart(32, "a"),
      spanId: id.padStart(16, "a"),
      name: "chat",
      startTimeUnixNano: `${startMs}000000`,
      endTimeUnixNano: `${startMs + 90}000000`,
      status: answered === undefined ? { code: 2, message: "rate limit" } : {},
      attributes: {
        "gen_ai.operation.name": "chat",
        "gen_ai.conversation.id": `chat-${id}`,
        "gen_ai.request.model": asked,
        "gen_ai.input.messages": JSON.stringify([{ role: "user", content: `Question ${id}` }]),
        ...(answered !== undefined && answer),
      },
      resource: { attributes: { "service.name": service } },
    };
  });
}
